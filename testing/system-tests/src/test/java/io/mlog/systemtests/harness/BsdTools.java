package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A PATH that imitates macOS. It has only the programs and options that are listed here, so it
 * lacks {@code timeout}, {@code setsid} and {@code stat -c}. Add only what macOS has.
 */
public final class BsdTools {
    /** These pass options on to other programs, or have no single-letter options. */
    private static final String UNCHECKED = "bash env find make nice perl sh";

    /** Each program with the letters of its options. */
    private static final String CHECKED =
            "awk:v cat: cksum: cmp:s cp:p date:ur dirname: mkdir:p mktemp:d mv: readlink:f rm:rf"
                    + " sed:n sleep: sort:n stat:f tail:n touch: tr:cd uniq: wc:l";

    /** Shell code that gives a GNU program the behavior of the BSD program. */
    private static final Map<String, String> DIFFERENCES =
            Map.of(
                    "stat",
                            "[ \"$1 $2\" = '-f %N %z %Fm' ] || exit 1; shift 2; set -- -c '%n %s %y' \"$@\"",
                    "date", "[ \"$2\" != -r ] || set -- \"$1\" -d \"@$3\" \"$4\"",
                    "wc", "printf '    '");

    private static final String WRAPPER =
            """
            #!/bin/sh
            for word; do
              case $word in
                --) break ;;
                -*[!_%s]*) echo "${0##*/}: illegal option $word" >&2; exit 1 ;;
              esac
            done
            %s
            exec '%s' "$@"
            """;

    private BsdTools() {}

    /** Writes the programs into a new directory in {@code parent}, and returns the PATH. */
    public static String path(Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "bsd");
        for (String name : UNCHECKED.split(" ")) {
            Files.createSymbolicLink(directory.resolve(name), installed(name));
        }
        for (String entry : CHECKED.split(" ")) {
            String[] parts = entry.split(":", -1);
            String name = parts[0];
            Path wrapper =
                    Files.writeString(
                            directory.resolve(name),
                            WRAPPER.formatted(
                                    parts[1], DIFFERENCES.getOrDefault(name, ""), installed(name)));
            Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------"));
        }
        return directory.toString();
    }

    /** The program of that name on the PATH of the tests. */
    public static Path installed(String name) throws IOException {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException(name + " is not on the PATH"));
    }
}

package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The checkout under test: where its launchers are. */
public final class Checkout {
    private static final Path ROOT = findRoot();

    private Checkout() {}

    /** The folder that holds {@code bin/} and the root pom. */
    public static Path root() {
        return ROOT;
    }

    /** The directories of the Maven modules. */
    public static List<Path> modules() throws IOException {
        return Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)))
                .toList();
    }

    /** A launcher by its name, for example {@code server}. */
    public static String bin(String name) {
        return ROOT.resolve("bin").resolve(name).toString();
    }

    private static Path findRoot() {
        String told = System.getProperty("mlog.root");
        Path folder = Path.of(told == null ? "" : told).toAbsolutePath();
        while (folder != null) {
            if (Files.isExecutable(folder.resolve("bin/find-jdk"))) {
                return folder;
            }
            folder = folder.getParent();
        }
        throw new IllegalStateException(
                "no checkout found: neither -Dmlog.root nor a parent of the working directory has bin/find-jdk");
    }
}

package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds other versions of Java. A test that needs a missing version is skipped. */
public final class Jdks {
    private Jdks() {}

    /** The launcher of the JDK that runs the tests. */
    public static Path current() {
        return Path.of(System.getProperty("java.home"), "bin/java");
    }

    /**
     * The launcher of a JDK of that version: the one that a variable such as {@code JAVA_HOME_17}
     * names, or one in the same directory as the current JDK.
     */
    public static Path java(String version) throws IOException {
        Path own = Path.of(System.getProperty("java.home"));
        Stream<Path> named = Stream.ofNullable(System.getenv("JAVA_HOME_" + version)).map(Path::of);
        try (Stream<Path> beside = Files.list(own.resolve(".."))) {
            Optional<Path> home =
                    Stream.concat(named, beside)
                            .filter(folder -> isJava(version, folder))
                            .findFirst();
            Tools.requireOrSkip(
                    home.isPresent(),
                    "no Java %s is beside %s or in JAVA_HOME_%s".formatted(version, own, version));
            return home.orElseThrow().resolve("bin/java");
        }
    }

    private static boolean isJava(String version, Path home) {
        try {
            return Files.isExecutable(home.resolve("bin/java"))
                    && Files.readString(home.resolve("release"))
                            .contains("JAVA_VERSION=\"" + version + ".");
        } catch (IOException _) {
            return false;
        }
    }
}

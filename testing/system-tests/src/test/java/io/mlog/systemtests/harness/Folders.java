package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;

/** Whole folders: what {@code cp -a} and {@code rm -r} do. */
public final class Folders {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Folders() {}

    /** Makes {@code to}, with all that is in {@code from} and its times. */
    public static void copy(Path from, Path to) throws IOException, InterruptedException {
        Commands.run(LIMIT, Launch.of("cp", "-a", from.toString(), to.toString())).ok();
    }

    /** Deletes it and all that is in it. */
    public static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

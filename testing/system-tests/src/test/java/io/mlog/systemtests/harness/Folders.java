package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Whole folders: what {@code cp -a} and {@code rm -r} do. */
public final class Folders {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Folders() {}

    /** Makes {@code to}, with all that is in {@code from} and its times. */
    public static void copy(Path from, Path to) throws IOException, InterruptedException {
        Commands.run(LIMIT, Launch.of("cp", "-a", from.toString(), to.toString())).ok();
    }

    /** The regular files below a directory, sorted. Skips what a broker deletes meanwhile. */
    public static List<Path> files(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(
                directory,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile()) {
                            found.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException e)
                            throws IOException {
                        if (e instanceof NoSuchFileException && !file.equals(directory)) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw e;
                    }
                });
        found.sort(Comparator.naturalOrder());
        return found;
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

package io.mlog.benchmarks.brokers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The folder for all data of a comparison. It goes when this process ends, however it is ended, and
 * the processes that this one started go first.
 */
public final class WorkFolder {
    private final Path path;
    private volatile boolean ending;

    private WorkFolder(Path path) {
        this.path = path;
    }

    /** Makes an empty one in {@code parent}. */
    public static WorkFolder in(Path parent) throws IOException {
        WorkFolder folder = new WorkFolder(Files.createTempDirectory(parent, "mlog-bench"));
        Runtime.getRuntime().addShutdownHook(new Thread(folder::cleanUp, "clean-up"));
        return folder;
    }

    /** An empty folder in it, for one start of brokers. */
    public Path fresh() throws IOException {
        return Files.createTempDirectory(path, "run");
    }

    /** Type, device and mount point of the file system it is on. */
    public String fileSystem() throws IOException {
        FileStore store = Files.getFileStore(path);
        return store.type() + ", " + store;
    }

    /**
     * Blocks after Ctrl-C, so that the caller neither records killed brokers nor starts new ones.
     */
    public void awaitExitIfEnding() throws InterruptedException {
        if (ending) {
            Thread.sleep(Long.MAX_VALUE);
        }
    }

    private void cleanUp() {
        ending = true;
        ProcessHandle.current()
                .descendants()
                .forEach(process -> {
                    process.destroyForcibly();
                    process.onExit().completeOnTimeout(process, 5, TimeUnit.SECONDS).join();
                });
        try {
            delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a folder with all that is in it; what is gone already is no failure. */
    public static void delete(Path folder) throws IOException {
        Files.walkFileTree(
                folder,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.deleteIfExists(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(
                            Path visited, @Nullable IOException failure) throws IOException {
                        Files.deleteIfExists(visited);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }
}

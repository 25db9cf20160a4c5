package io.mlog.systemtests.harness;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The product as an earlier commit built it, in {@code mlog/builds} of the user's cache directory,
 * which all checkouts share. A missing build is made from the Git history, which takes minutes.
 */
public final class EarlierBuild {
    private static final Duration LIMIT = Duration.ofMinutes(20);

    private final Path root;

    private EarlierBuild(Path root) {
        this.root = root;
    }

    /**
     * The build of a commit, which must be in the history. Concurrent callers wait for one build.
     */
    public static synchronized EarlierBuild of(String commit)
            throws IOException, InterruptedException {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path builds =
                (cache.isEmpty()
                                ? Path.of(System.getProperty("user.home"), ".cache")
                                : Path.of(cache))
                        .resolve("mlog/builds");
        Path root = Files.createDirectories(builds.resolve(commit));
        Path complete = root.resolve(".complete");
        try (FileChannel lock = FileChannel.open(root.resolve(".lock"), CREATE, WRITE);
                var _ = lock.lock()) {
            if (!Files.exists(complete)) {
                sh("git archive " + commit + " | tar x -C \"$0\"", root);
                sh("env -u MAKEFLAGS -u MAKELEVEL -u MFLAGS make -C \"$0\" clean build", root);
                Files.createFile(complete);
            }
        }
        return new EarlierBuild(root);
    }

    private static void sh(String line, Path root) throws IOException, InterruptedException {
        Commands.run(LIMIT, Launch.of("sh", "-c", line, root.toString())).ok();
    }

    /** One of its launchers, such as {@code server}. */
    public Path bin(String name) {
        return root.resolve("bin").resolve(name);
    }
}

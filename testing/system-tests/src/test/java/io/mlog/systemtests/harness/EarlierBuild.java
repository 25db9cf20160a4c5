package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The product as an earlier commit built it, in {@code testing/system-tests/target/builds}: made
 * from the history of the checkout when it is not there, which takes minutes.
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
        Path root = Checkout.root().resolve("testing/system-tests/target/builds").resolve(commit);
        if (!Files.exists(root.resolve("dist/.built"))) {
            Files.createDirectories(root);
            sh("git archive " + commit + " | tar x -C '" + root + "'");
            sh(
                    "env -u MAKEFLAGS -u MAKELEVEL -u MFLAGS make -C '"
                            + root
                            + "' --no-print-directory build");
        }
        return new EarlierBuild(root);
    }

    private static void sh(String line) throws IOException, InterruptedException {
        Commands.run(LIMIT, Launch.of("sh", "-c", line)).ok();
    }

    /** One of its launchers, such as {@code server}. */
    public Path bin(String name) {
        return root.resolve("bin").resolve(name);
    }
}

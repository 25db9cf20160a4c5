package io.mlog.systemtests.clients;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A Python with Confluent's serializers, in a directory under {@code target}. micromamba installs
 * it once from conda-forge; later runs need no network. Any thread.
 */
public final class PythonSerializers {
    private static final Path MODULE = Checkout.root().resolve("testing/system-tests");
    private static final Duration INSTALL_LIMIT = Duration.ofMinutes(4);
    private static final ReentrantLock ONE_AT_A_TIME = new ReentrantLock();
    private static @Nullable Ran installation;

    private PythonSerializers() {}

    /** Skips the test if the packages are not installed and cannot be. */
    public static void requireOrSkip() throws Exception {
        ONE_AT_A_TIME.lockInterruptibly();
        try {
            if (installation == null) {
                Path script = MODULE.resolve("src/test/shell/install-serializers.sh");
                installation = Commands.run(INSTALL_LIMIT, Launch.of(script.toString()));
            }
            Tools.requireOrSkip(
                    installation.exit() == 0,
                    "cannot install the Python serializers: " + installation.err());
        } finally {
            ONE_AT_A_TIME.unlock();
        }
    }

    public static Launch python(String... arguments) {
        String python = MODULE.resolve("target/python/bin/python").toString();
        return Launch.of(python, "-I", "-X", "utf8").with(arguments);
    }

    static Launch script() {
        return python(MODULE.resolve("src/test/python/serializers.py").toString());
    }
}

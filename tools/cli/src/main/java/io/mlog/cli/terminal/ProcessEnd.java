package io.mlog.cli.terminal;

import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Ends this process: when its command has finished, or on SIGTERM or ^C. A signal makes the command
 * stop, and the process waits for it and ends with the command's exit code instead of the signal's.
 *
 * <p>All state is static, since a process ends only once.
 */
public final class ProcessEnd {
    /** Stops the running command when a signal arrives. */
    @FunctionalInterface
    public interface Stop {
        /**
         * Stops the command; called on a thread of the JVM's shutdown.
         *
         * @return the exit code when the process can end at once, or empty to wait for the
         *     command's exit code
         */
        OptionalInt stop();
    }

    /** The registration of a running command's {@link Stop}, until the command has finished. */
    public static final class Watch implements AutoCloseable {
        private final Stop stop;
        private final Duration limit;

        private Watch(Stop stop, Duration limit) {
            this.stop = stop;
            this.limit = limit;
        }

        /** The command has finished and needs no stop any more. */
        @Override
        public void close() {
            WATCH.compareAndSet(this, NOBODY);
        }
    }

    private static final Watch NOBODY = new Watch(OptionalInt::empty, Duration.ZERO);
    private static final AtomicReference<Watch> WATCH = new AtomicReference<>(NOBODY);
    private static final CountDownLatch THROUGH = new CountDownLatch(1);
    private static volatile int exitCode = 1;

    private ProcessEnd() {}

    /**
     * Registers {@code stop} for signals; a command that has not finished {@code limit} after a
     * signal is ended with exit code 1.
     */
    public static Watch onSignal(Duration limit, Stop stop) {
        Watch watch = new Watch(stop, limit);
        if (WATCH.getAndSet(watch) == NOBODY) {
            Hook.installed();
        }
        return watch;
    }

    /** Ends the process with the command's exit code. */
    public static void exit(int code) {
        exitCode = code;
        THROUGH.countDown();
        // An explicit exit: libraries may have started threads that would keep the process alive.
        System.exit(code);
    }

    /** The JVM's shutdown hook; added when a command first registers. */
    private static final class Hook {
        private static final Thread THREAD = new Thread(Hook::run, "stop");

        static {
            Runtime.getRuntime().addShutdownHook(THREAD);
        }

        static void installed() {
            Objects.requireNonNull(THREAD);
        }

        private static void run() {
            Watch watch = WATCH.get();
            if (THROUGH.getCount() == 0 || watch == NOBODY) {
                return;
            }
            Thread.ofPlatform().daemon().start(() -> ask(watch));
            try {
                if (!THROUGH.await(watch.limit.toMillis(), TimeUnit.MILLISECONDS)) {
                    System.err.println(
                            "mlog: shutdown did not finish within %d s of the signal; exiting now"
                                    .formatted(watch.limit.toSeconds()));
                    exitCode = 1;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(exitCode);
        }

        private static void ask(Watch watch) {
            watch.stop
                    .stop()
                    .ifPresent(code -> {
                        exitCode = code;
                        THROUGH.countDown();
                    });
        }
    }
}

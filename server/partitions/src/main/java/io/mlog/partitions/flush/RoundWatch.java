package io.mlog.partitions.flush;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports a round of flushes that takes long, repeatedly. Its thread checks every few milliseconds
 * while there are rounds, so that no round has to wake it, and sleeps when there are none.
 */
final class RoundWatch implements AutoCloseable {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int LOOKS_WHILE_IDLE = 100;

    private final long longNanos;
    private final Consumer<FlushRound> late;
    private final Thread thread;
    private volatile @Nullable Running running;
    private volatile boolean asleep;
    private volatile boolean closed;

    private record Running(FlushRound round, long sinceNanos) {}

    /**
     * Starts its thread.
     *
     * @param longNanos duration from which a round counts as long
     */
    RoundWatch(long longNanos, Consumer<FlushRound> late, Consumer<Throwable> fatal) {
        this.longNanos = longNanos;
        this.late = late;
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("mlog-flush-watch")
                        .start(() -> {
                            try {
                                look();
                            } catch (Throwable bug) {
                                fatal.accept(bug);
                            }
                        });
    }

    void begins(FlushRound round) {
        running = new Running(round, System.nanoTime());
        if (asleep) {
            LockSupport.unpark(thread);
        }
    }

    void ends() {
        running = null;
    }

    private void look() {
        int idle = 0;
        while (!closed) {
            Running now = running;
            idle = now == null ? idle + 1 : 0;
            if (now != null && System.nanoTime() - now.sinceNanos >= longNanos) {
                late.accept(now.round);
            }
            if (idle < LOOKS_WHILE_IDLE) {
                LockSupport.parkNanos(LOOK_NANOS);
            } else {
                asleep = true;
                while (running == null && !closed) {
                    LockSupport.park();
                }
                asleep = false;
                idle = 0;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        Ends.await(List.of(thread));
    }
}

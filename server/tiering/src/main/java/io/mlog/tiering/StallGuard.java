package io.mlog.tiering;

import io.mlog.services.runtime.Timer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Fails calls immediately for a short time after one has timed out. A store that hangs would
 * otherwise cost one timeout for each queued call. A quick failure may concern only one object, and
 * affects no other call. Any thread.
 */
final class StallGuard {

    private static final long SLOW_MS = 5000;
    private static final long HOLD_MS = 5000;

    private final Timer timer;
    private volatile @Nullable Stall stall;

    private record Stall(long atMs, IOException failure) {}

    /** Blocks on the store. */
    interface Call<T> {
        T run() throws IOException;
    }

    StallGuard(Timer timer) {
        this.timer = timer;
    }

    <T> T call(Call<T> call) throws IOException {
        long startedMs = timer.nowMs();
        Stall last = stall;
        if (last != null && startedMs - last.atMs < HOLD_MS) {
            throw new IOException(last.failure.getMessage(), last.failure);
        }
        try {
            return call.run();
        } catch (IOException failure) {
            long nowMs = timer.nowMs();
            if (nowMs - startedMs >= SLOW_MS) {
                stall = new Stall(nowMs, failure);
            }
            throw failure;
        }
    }
}

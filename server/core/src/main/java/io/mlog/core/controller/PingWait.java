package io.mlog.core.controller;

import io.mlog.core.metadata.quorum.Pings.Result;
import java.util.Optional;

/**
 * Decides what a witness reports about one ping. Owned by the thread that waits.
 *
 * <p>The witness sleeps in short ticks, and only the requested length of a tick counts towards the
 * timeout. The wait therefore grows on a machine that is short of CPU. A witness that wakes up much
 * too late was paused, and accuses nobody.
 */
public final class PingWait {
    /** A timer that is this late shows that its own process was paused. */
    public static final long PAUSE_MS = 300;

    private final long tickMs;
    private long remainingMs;
    private long lastTickMs;

    public PingWait(long timeoutMs, long tickMs, long nowMs) {
        this.tickMs = tickMs;
        this.remainingMs = timeoutMs;
        this.lastTickMs = nowMs;
    }

    /** The result after a tick, or empty if another tick is needed. */
    public Optional<Result> tick(boolean responded, long nowMs) {
        long lateMs = nowMs - lastTickMs - tickMs;
        lastTickMs = nowMs;
        remainingMs -= tickMs;
        if (responded) {
            return Optional.of(Result.RESPONDED);
        }
        if (lateMs >= PAUSE_MS) {
            return Optional.of(Result.INCONCLUSIVE);
        }
        return remainingMs <= 0 ? Optional.of(Result.SILENT) : Optional.empty();
    }
}

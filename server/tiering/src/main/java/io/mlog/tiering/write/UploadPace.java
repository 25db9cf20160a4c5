package io.mlog.tiering.write;

import io.mlog.services.runtime.Retry;
import java.util.random.RandomGenerator;

/**
 * Decides when the next upload may start: within the rate limit, and with less concurrency and
 * longer pauses while the store fails. Owned by the uploader's thread.
 */
final class UploadPace {
    private static final Retry STORE_RETRY = new Retry(100, 2000);
    private static final Retry PARTITION_RETRY = new Retry(100, 10_000);

    private final long bytesPerSecond;
    private final RandomGenerator random;
    private int allowed = Uploader.THREADS;
    private int running;
    private int failures;
    private long notBeforeMs;

    UploadPace(long bytesPerSecond, RandomGenerator random, long nowMs) {
        this.bytesPerSecond = bytesPerSecond;
        this.random = random;
        this.notBeforeMs = nowMs;
    }

    boolean hasThread() {
        return running < allowed;
    }

    /** 0 or less if an upload may start now. */
    long delayMs(long nowMs) {
        return notBeforeMs - nowMs;
    }

    void started(long bytes, long nowMs) {
        running++;
        count(bytes, nowMs);
    }

    /** Delays the next upload by the time that these bytes take at the limit. */
    void count(long bytes, long nowMs) {
        notBeforeMs = Math.max(notBeforeMs, nowMs) + bytes * 1000 / bytesPerSecond;
    }

    void ended(boolean failed, long nowMs) {
        running--;
        allowed = failed ? Math.max(1, allowed / 2) : Math.min(Uploader.THREADS, allowed + 1);
        failures = failed ? failures + 1 : 0;
        if (failed) {
            notBeforeMs = Math.max(notBeforeMs, nowMs + STORE_RETRY.delayMs(failures, random));
        }
    }

    /** Whether the last upload that counted has failed. */
    boolean isBackingOff() {
        return failures > 0;
    }

    /** How long one partition waits after that many attempts without a result. */
    long retryMs(int attempts) {
        return PARTITION_RETRY.delayMs(attempts, random);
    }
}

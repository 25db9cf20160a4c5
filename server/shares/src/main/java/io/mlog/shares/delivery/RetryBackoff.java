package io.mlog.shares.delivery;

import io.mlog.services.runtime.Retry;

/**
 * The time that a group's records wait after a failed delivery.
 *
 * @param firstMs 0 if the group has no backoff
 * @param maxMs at least {@code firstMs}
 */
record RetryBackoff(int firstMs, int maxMs) {
    static final RetryBackoff NONE = new RetryBackoff(0, 0);

    private static final int JITTER_DIVISOR = 5;

    /**
     * Doubles with each failure and varies by 20 %, but stays within the two bounds.
     *
     * @param jitter from 0 for the shortest delay to 1 for the longest
     */
    long delayMs(int failures, double jitter) {
        if (firstMs == 0) {
            return 0;
        }
        long nominal = new Retry(firstMs, maxMs).delayMs(failures);
        long shortest = Math.max(firstMs, nominal - nominal / JITTER_DIVISOR);
        long longest = Math.min(maxMs, nominal + nominal / JITTER_DIVISOR);
        return shortest + (long) (jitter * (double) (longest - shortest));
    }
}

package io.mlog.broker.replica;

import java.util.random.RandomGenerator;

/**
 * The wait before a retry. Its upper limit doubles with each failure in a row; the wait is random
 * between half of that limit and all of it, so that clients that failed together do not retry
 * together.
 *
 * @param firstMs the longest wait after one failure, 1 or more
 * @param mostMs the longest wait of all, {@code firstMs} or more
 */
public record Backoff(long firstMs, long mostMs) {
    private static final int MOST_DOUBLINGS = 30;

    public Backoff {
        if (firstMs < 1 || mostMs < firstMs) {
            throw new IllegalArgumentException(
                    "invalid backoff of %d to %d ms: the first value must be at least 1 and must not exceed the second"
                            .formatted(firstMs, mostMs));
        }
    }

    /**
     * The wait in ms.
     *
     * @param failures number of failures in a row, 1 or more
     */
    long delayMs(int failures, RandomGenerator random) {
        long longest = Math.min(mostMs, firstMs << Math.clamp(failures - 1L, 0, MOST_DOUBLINGS));
        return longest - random.nextLong(longest / 2 + 1);
    }
}

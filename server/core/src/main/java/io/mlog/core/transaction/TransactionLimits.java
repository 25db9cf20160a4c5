package io.mlog.core.transaction;

/**
 * The time limits of one {@link TransactionMachine}.
 *
 * @param maxTimeoutMs the longest time-out that a producer may ask for
 * @param idExpirationMs how long an id without an open transaction is kept after its last record
 */
public record TransactionLimits(int maxTimeoutMs, long idExpirationMs) {
    /** 15 minutes, 7 days. */
    public static final TransactionLimits DEFAULTS =
            new TransactionLimits(15 * 60_000, 7 * 24 * 3_600_000L);

    public TransactionLimits {
        requirePositive("maxTimeoutMs", maxTimeoutMs);
        requirePositive("idExpirationMs", idExpirationMs);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be at least 1");
        }
    }
}

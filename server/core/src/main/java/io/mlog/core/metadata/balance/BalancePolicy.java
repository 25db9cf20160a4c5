package io.mlog.core.metadata.balance;

/**
 * The balancer's settings.
 *
 * @param offlineMs how long a broker must be offline before its replicas are replaced
 * @param settleMs how long the brokers must be unchanged before racks and counts are corrected
 * @param diskPercent the disk use above which a broker is relieved
 * @param internalReplicas the replication factor to which the internal topics grow
 * @param planMs the interval between two plans while there is work
 * @param stallMs how long a move may copy nothing before it is cancelled
 */
public record BalancePolicy(
        BalanceMode mode,
        long offlineMs,
        long settleMs,
        int diskPercent,
        int internalReplicas,
        long planMs,
        long stallMs) {
    public static final long PLAN_MS = 10_000;
    public static final long STALL_MS = 600_000;

    private static final int RESTS_PER_SETTLE = 12;

    /** How long a moved partition is left alone: one hour with the default settings. */
    long restMs() {
        return RESTS_PER_SETTLE * settleMs;
    }
}

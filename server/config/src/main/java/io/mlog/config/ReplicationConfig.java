package io.mlog.config;

/**
 * How replicas follow and when they count as in sync.
 *
 * @param batchSize most records of one partition in one answer to a follower
 * @param isrLagRecords records that a follower may be behind and still count as current
 * @param isrLagMs how long it may be behind further than that before it leaves the in-sync replicas
 * @param electionWaitMs how long a leaderless partition waits for the rest of its last in-sync set,
 *     once one of these replicas could lead
 * @param reassignmentBytesPerSecond limit for copying partitions that a reassignment adds to this
 *     broker; 0 without limit
 * @param throttlesOnlyBalancer whether the limit leaves out the reassignments of operators
 */
public record ReplicationConfig(
        int batchSize,
        long isrLagRecords,
        long isrLagMs,
        long electionWaitMs,
        long reassignmentBytesPerSecond,
        boolean throttlesOnlyBalancer) {

    /** The limit for the balancer's moves if the operator has set none. */
    private static final long BALANCER_BYTES_PER_SECOND = 50_000_000;

    public ReplicationConfig {
        Settings.REPLICATION_BATCH_SIZE.check((long) batchSize);
        Settings.ISR_LAG_THRESHOLD.check(isrLagRecords);
        Settings.ISR_LAG_TIME.check(isrLagMs);
        Settings.ELECTION_WAIT.check(electionWaitMs);
        Settings.REASSIGNMENT_BYTES_PER_SECOND.check(reassignmentBytesPerSecond);
    }

    static ReplicationConfig from(SettingValues values) {
        boolean unset =
                values.sourceOf(Settings.REASSIGNMENT_BYTES_PER_SECOND)
                        == SettingValues.Source.DEFAULT;
        return new ReplicationConfig(
                values.intOf(Settings.REPLICATION_BATCH_SIZE),
                values.of(Settings.ISR_LAG_THRESHOLD),
                values.of(Settings.ISR_LAG_TIME),
                values.of(Settings.ELECTION_WAIT),
                unset
                        ? BALANCER_BYTES_PER_SECOND
                        : values.of(Settings.REASSIGNMENT_BYTES_PER_SECOND),
                unset);
    }
}

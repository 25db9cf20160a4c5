package io.mlog.core.replication;

/**
 * What a cluster link means for the replicas of a partition (R15). It changes only together with
 * the leader epoch.
 */
public sealed interface LinkView {
    /**
     * The topic is not linked, or is promoted.
     *
     * @param firstEpoch the leader epoch of the promotion, which no copied batch reaches; 0 if the
     *     topic was never linked
     */
    record Writable(long rollbackOffset, int firstEpoch) implements LinkView {
        public static final Writable UNLINKED = new Writable(Long.MAX_VALUE, 0);
    }

    /** The leader appends only the batches of the link's source. */
    record Following(String link) implements LinkView {}

    /**
     * The replicas remove records before the link continues.
     *
     * @param offset the first offset to remove; 0 also resets the log start offset
     * @param saveFrom the records from this offset on are first saved in a file
     */
    record Truncating(String link, long offset, long saveFrom) implements LinkView {}

    /**
     * The leader ends the copied log for a failover.
     *
     * @param firstEpoch the leader epoch in which the failover began; no copied batch reaches it
     */
    record Promoting(String link, int firstEpoch) implements LinkView {}

    /**
     * The topic moves to another cluster, so only its open transactions may continue.
     *
     * @param destination names that cluster in error messages
     */
    record Fenced(String destination, long rollbackOffset) implements LinkView {}

    /** Whether the log is an unpromoted copy, whose retention and transactions are the source's. */
    default boolean isCopy() {
        return followsSource() || this instanceof Promoting;
    }

    /**
     * The first offset that a rollback would return to the source, or {@link Long#MAX_VALUE}. The
     * source still has the keys that later tombstones delete, so compaction keeps those tombstones.
     */
    default long rollbackOffset() {
        return Long.MAX_VALUE;
    }

    /** Whether the source decides what the log contains. */
    default boolean followsSource() {
        return this instanceof Following || this instanceof Truncating;
    }
}

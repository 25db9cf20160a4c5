package io.mlog.partitions;

/**
 * The role that the metadata gives to a replica. Guarded by the partition's lock; the present role
 * is published for readers.
 *
 * <pre>
 * image says              leaderless   follower               leader
 * this broker leads       leader       leader                 leader (anew in a higher leader epoch)
 * another broker leads    follower     follower (anew in a    follower; waiting producers are refused
 *                                      higher leader epoch)
 * nobody leads            leaderless   leaderless             leaderless; they are refused, too
 * </pre>
 *
 * An image older than the present one changes nothing.
 */
sealed interface Role permits LeaderReplica, FollowerReplica, LeaderlessReplica, RebuildingLeader {
    /** The leader epoch of this role. */
    int leaderEpoch();

    /** The partition epoch of the last image that gave this role. */
    int partitionEpoch();

    /**
     * Whether the log is being changed without the lock: no other thread may write to it, and the
     * role must stay.
     */
    default boolean isTruncating() {
        return false;
    }

    /** Releases the lock and waits until {@link #isTruncating} is false. */
    default void awaitTruncation() {}
}

package io.mlog.groups.journal;

/**
 * A member of a group, from the group's records.
 *
 * @param instanceId of a static member, otherwise empty
 * @param sessionTimeoutMs silence after which it is removed
 * @param rebalanceTimeoutMs how long it may take to rejoin in a rebalance
 */
public record Member(
        String id,
        String instanceId,
        String clientId,
        String host,
        int sessionTimeoutMs,
        int rebalanceTimeoutMs) {
    /** For members of share groups, which never have to give up partitions. */
    public static final int NO_REBALANCE_TIMEOUT = Integer.MIN_VALUE;

    /** The member as a part of a sentence. */
    String described() {
        return (instanceId.isEmpty() ? "member " : "static member " + instanceId + " = ")
                + id
                + " (client "
                + clientId
                + " at "
                + host
                + ")";
    }
}

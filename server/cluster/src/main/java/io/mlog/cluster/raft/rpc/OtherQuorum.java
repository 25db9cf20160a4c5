package io.mlog.cluster.raft.rpc;

import java.util.UUID;

/**
 * The metadata quorum of another cluster, which has sent a request for this broker's node ID to
 * this broker's Raft address. That cluster therefore lists both.
 */
public record OtherQuorum(UUID group) {
    /** Whether this is the quorum of that cluster. */
    public boolean belongsTo(String clusterId) {
        return group.equals(RaftIds.groupOf(clusterId));
    }
}

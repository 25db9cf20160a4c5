package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;

/**
 * Events of peers that the wire notices; called on the wire's threads, which must not be blocked.
 */
public interface TransportEvents {
    /** The leader sent an append request and this node accepted it; called before the reply. */
    void leaderHeard(PeerId leader);

    /** The connection over which the leader sent its log has ended. */
    void leaderHungUp(PeerId leader);
}

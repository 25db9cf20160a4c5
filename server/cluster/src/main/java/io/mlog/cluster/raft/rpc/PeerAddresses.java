package io.mlog.cluster.raft.rpc;

import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.util.Map;

/** The present addresses of nodes. Called on the threads that connect; must not block. */
@FunctionalInterface
public interface PeerAddresses {
    /**
     * The peers known to be alive, with their Raft addresses. For a missing peer the address from
     * the quorum's configuration is tried, with which it was added.
     */
    Map<PeerId, HostPort> known();
}

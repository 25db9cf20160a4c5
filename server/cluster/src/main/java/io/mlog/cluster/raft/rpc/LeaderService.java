package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;

/** The calls from other nodes besides Raft's own. Methods block. */
public interface LeaderService {
    /**
     * Proposes the commands and waits for their outcomes; never throws once a command was accepted.
     * A command that was received before is not accepted again, and its outcome is reported as
     * unknown: the sender learns it when it applies the command itself.
     */
    QuorumReply submit(ForwardedCommands commands);

    /** Confirms that this node leads, and returns the commit index. */
    QuorumReply catchUp(int timeoutMs);

    /** The leader that this node follows. */
    QuorumReply whoLeads();

    /**
     * The peer, with its data directory, that the cluster knows under a node id, if this node
     * leads.
     */
    QuorumReply whoIs(String nodeId);

    /**
     * Whether the cluster needs the peer's data directory, even if the peer is not in the quorum.
     */
    boolean mayReturn(PeerId peer);
}

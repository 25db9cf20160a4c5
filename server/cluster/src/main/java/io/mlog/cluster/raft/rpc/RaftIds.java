package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts between our peer ids and those of Ratis. */
public final class RaftIds {
    private RaftIds() {}

    /** Ratis's id of the peer. */
    public static RaftPeerId of(PeerId peer) {
        return RaftPeerId.valueOf(peer.toString());
    }

    /**
     * The peer with that id.
     *
     * @throws IllegalArgumentException when the id is not in our form
     */
    public static PeerId of(RaftPeerId id) {
        return PeerId.parse(id.toString());
    }
}

package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts between our peer ids and those of Ratis. */
public final class RaftIds {
    private RaftIds() {}

    /** The ID of a cluster's Raft group. */
    public static UUID groupOf(String clusterId) {
        return UUID.nameUUIDFromBytes(("mlog " + clusterId).getBytes(StandardCharsets.UTF_8));
    }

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

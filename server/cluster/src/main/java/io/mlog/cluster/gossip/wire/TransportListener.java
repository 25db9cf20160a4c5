package io.mlog.cluster.gossip.wire;

import io.mlog.core.membership.OtherCluster;
import io.mlog.model.HostPort;
import java.util.Optional;

/**
 * The callbacks of a {@link GossipTransport}. Called on the threads of connections; must not block.
 */
public interface TransportListener {
    /** Which cluster this node belongs to; empty while it does not know. */
    String clusterId();

    /**
     * Checks a received message.
     *
     * @return the part that the library may receive; empty for nothing
     */
    Optional<Packet> admit(GossipMessage message);

    /** The library is about to send that packet. */
    void sending(Packet packet);

    /** A connection to that peer was closed by the other end, or broke. */
    void broken(HostPort peer);

    /** That peer refuses our messages; already logged, unless the peer is this node itself. */
    void refused(HostPort peer, Refusal refusal);

    /** An attempt to connect to that peer has ended, before any handshake. */
    void attempted(HostPort peer, boolean accepted);

    /** Gossip of another cluster was rejected; see {@link OtherCluster}. */
    void otherCluster(OtherCluster other);

    /** Whether this node checks the other members at present. It always responds to their pings. */
    default boolean sendsPings() {
        return true;
    }
}

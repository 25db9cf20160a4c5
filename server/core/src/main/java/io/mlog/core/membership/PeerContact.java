package io.mlog.core.membership;

import io.mlog.model.HostPort;

/** The result of this node's attempts to contact one configured peer since the node started. */
public sealed interface PeerContact {
    /** The address in the configuration. */
    HostPort address();

    /** No connection was accepted so far, and too few attempts have failed to rely on that. */
    record Untried(HostPort address) implements PeerContact {}

    /** Several attempts to connect have failed, and none has succeeded. */
    record Unreachable(HostPort address) implements PeerContact {}

    /** The peer has accepted a connection at some time, and has not responded. */
    record Silent(HostPort address) implements PeerContact {}

    /**
     * The peer has responded.
     *
     * @param advertised the gossip address under which the peer is a member
     * @param clusterId the peer's cluster; empty when it has none
     */
    record Responded(HostPort address, HostPort advertised, String clusterId)
            implements PeerContact {}
}

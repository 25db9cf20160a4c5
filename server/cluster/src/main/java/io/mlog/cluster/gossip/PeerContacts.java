package io.mlog.cluster.gossip;

import io.mlog.cluster.gossip.wire.GossipMessage;
import io.mlog.core.membership.PeerContact;
import io.mlog.model.HostPort;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records which configured peers have accepted a connection and which have responded. A peer
 * responds on a connection of its own and under its advertised address, so a response is matched by
 * the correlation id of the introduction, which the gossip library of every release returns. Any
 * thread.
 */
final class PeerContacts {
    /** Failed attempts to connect after which a peer is unreachable. */
    private static final int ATTEMPTS = 4;

    private final Map<HostPort, PeerContact> contacts = new LinkedHashMap<>();
    private final Map<HostPort, String> correlations = new HashMap<>();
    private final Map<HostPort, Integer> failures = new HashMap<>();

    PeerContacts(List<HostPort> peers, long bootEpoch) {
        for (HostPort peer : peers) {
            contacts.put(peer, new PeerContact.Untried(peer));
            correlations.putIfAbsent(peer, "peer-" + bootEpoch + "-" + correlations.size());
        }
    }

    synchronized List<PeerContact> all() {
        return List.copyOf(contacts.values());
    }

    /** The correlation id for an introduction; empty for an address that is not a peer. */
    synchronized String correlation(HostPort address) {
        return correlations.getOrDefault(address, "");
    }

    /** This node itself listens at that address. */
    synchronized void isSelf(HostPort address) {
        contacts.remove(address);
    }

    /** A peer that has accepted once never becomes unreachable: it may hold a cluster. */
    synchronized void attempted(HostPort address, boolean accepted) {
        PeerContact known = contacts.get(address);
        if (known instanceof PeerContact.Untried || known instanceof PeerContact.Unreachable) {
            if (accepted) {
                contacts.put(address, new PeerContact.Silent(address));
            } else if (failures.merge(address, 1, Integer::sum) >= ATTEMPTS) {
                contacts.put(address, new PeerContact.Unreachable(address));
            }
        }
    }

    /** The response to an introduction has arrived. */
    synchronized void responded(GossipMessage response) {
        contacts.replaceAll((address, known) ->
                response.correlation().equals(correlations.get(address))
                        ? new PeerContact.Responded(
                                address, response.sender(), response.clusterId())
                        : known);
    }
}

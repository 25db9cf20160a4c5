package io.mlog.core.membership;

import io.mlog.model.HostPort;
import io.mlog.model.Plural;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Decides whether a node with peers and an empty data directory bootstraps a cluster.
 *
 * <p>With {@code bootstrap-expect}, each node publishes a digest of the expected node ids as its
 * gossip state once all its peers have reported that they have no cluster. Only the lowest node id
 * bootstraps, and only when all publish the same digest. The choice depends on nothing that is
 * stored, so a crash or a lost disk cannot make a second node bootstrap.
 */
public final class BootstrapRule {
    private static final String CONFIRMED = "bootstrap-";

    private BootstrapRule() {}

    /** What the node does next. */
    public sealed interface Step {
        /** Join the cluster of another node. */
        record Join(String clusterId) implements Step {}

        /** Bootstrap a new cluster. */
        record Bootstrap() implements Step {}

        /** Publish the gossip state, and decide again later. */
        record Wait(String state, String reason) implements Step {}

        /** The settings can never form a cluster. */
        record Reject(String reason) implements Step {}
    }

    /** Whether a gossip state confirms a set of nodes for {@code bootstrap-expect}. */
    public static boolean isConfirmation(String state) {
        return state.startsWith(CONFIRMED);
    }

    /** The step of a node with {@code bootstrap}: unreachable peers count as not yet existing. */
    public static Step ofFirstNode(List<Member> members, List<PeerContact> peers) {
        return join(members)
                .or(() -> awaitPeers(members, peers, false))
                .orElseGet(Step.Bootstrap::new);
    }

    /** The step of a node with {@code bootstrap-expect}: every peer must respond. */
    public static Step ofExpected(
            int expected, Member self, List<Member> members, List<PeerContact> peers) {
        return join(members)
                .or(() -> awaitPeers(members, peers, true))
                .orElseGet(() -> elect(expected, self, members, peers));
    }

    private static Optional<Step> join(List<Member> members) {
        return members.stream()
                .map(Member::clusterId)
                .filter(id -> !id.isEmpty())
                .findFirst()
                .map(Step.Join::new);
    }

    private static Optional<Step> awaitPeers(
            List<Member> members, List<PeerContact> peers, boolean needsAll) {
        List<String> reasons = new ArrayList<>();
        for (PeerContact peer : peers) {
            boolean present = memberAt(peer, members).isPresent();
            String reason =
                    switch (peer) {
                        case PeerContact.Responded responded
                                when !responded.clusterId().isEmpty() ->
                                "belongs to cluster " + responded.clusterId();
                        case PeerContact.Responded responded ->
                                needsAll ? "is offline, or has the node-id of another node" : "";
                        case PeerContact.Silent silent ->
                                "accepted the connection and has not responded";
                        case PeerContact.Unreachable unreachable ->
                                needsAll ? "is unreachable" : "";
                        case PeerContact.Untried untried -> "has not been reached yet";
                    };
            boolean hasCluster =
                    peer instanceof PeerContact.Responded responded
                            && !responded.clusterId().isEmpty();
            if (hasCluster || (!present && !reason.isEmpty())) {
                reasons.add("peer " + peer.address() + " " + reason);
            }
        }
        return reasons.isEmpty()
                ? Optional.empty()
                : Optional.of(new Step.Wait(MemberState.JOINING, String.join("; ", reasons)));
    }

    private static Step elect(
            int expected, Member self, List<Member> members, List<PeerContact> peers) {
        SortedMap<String, Member> nodes = new TreeMap<>();
        peers.forEach(peer ->
                memberAt(peer, members).ifPresent(member -> nodes.put(member.nodeId(), member)));
        nodes.put(self.nodeId(), self);
        if (nodes.size() != expected) {
            return new Step.Reject(
                    "bootstrap-expect is %d, but this node and its peers are %s (%s), and none belongs to a cluster: list exactly the expected nodes in the peer setting"
                            .formatted(
                                    expected,
                                    Plural.of(nodes.size(), "node"),
                                    String.join(", ", nodes.keySet())));
        }
        String state =
                CONFIRMED
                        + UUID.nameUUIDFromBytes(
                                String.join(",", nodes.keySet()).getBytes(StandardCharsets.UTF_8));
        List<String> unconfirmed =
                nodes.values().stream()
                        .filter(node -> !node.equals(self) && !node.state().equals(state))
                        .map(Member::nodeId)
                        .toList();
        if (!unconfirmed.isEmpty()) {
            return new Step.Wait(
                    state,
                    "waiting for %s to confirm the nodes %s; each needs bootstrap-expect=%d and the same nodes in the peer setting"
                            .formatted(String.join(", ", unconfirmed), nodes.keySet(), expected));
        }
        return nodes.firstKey().equals(self.nodeId())
                ? new Step.Bootstrap()
                : new Step.Wait(
                        state, "waiting for " + nodes.firstKey() + " to bootstrap the cluster");
    }

    private static Optional<Member> memberAt(PeerContact peer, List<Member> members) {
        HostPort address =
                peer instanceof PeerContact.Responded responded
                        ? responded.advertised()
                        : peer.address();
        return members.stream().filter(member -> member.gossipAddress().equals(address)).findAny();
    }
}

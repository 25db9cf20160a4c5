package io.mlog.core.metadata.quorum;

import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One change of the quorum's members. */
public sealed interface QuorumChange {
    /** The reason why this change cannot be made to these members; empty when it can. */
    Optional<String> misfit(QuorumView present);

    /**
     * What the change does, for the log, such as "removing a". Operators know a listener as an
     * observer.
     */
    default String action() {
        return switch (this) {
            case AddListeners(var peers) ->
                    "adding "
                            + names(peers.keySet())
                            + (peers.size() == 1 ? " as an observer" : " as observers");
            case Promote(var peers) ->
                    "making " + names(peers) + (peers.size() == 1 ? " a voter" : " voters");
            case Remove(PeerId peer) -> "removing " + peer.nodeId();
            case Replace(PeerId voter, PeerId listener) ->
                    "replacing voter %s with observer %s"
                            .formatted(voter.nodeId(), listener.nodeId());
            case Swap(PeerId voter, PeerId listener) ->
                    "making %s a voter and %s an observer"
                            .formatted(listener.nodeId(), voter.nodeId());
        };
    }

    /** Adds nodes as listeners: all of them, or none if one does not respond. */
    record AddListeners(Map<PeerId, HostPort> peers) implements QuorumChange {
        public AddListeners {
            peers = Map.copyOf(peers);
        }

        public AddListeners(PeerId peer, HostPort address) {
            this(Map.of(peer, address));
        }

        @Override
        public Optional<String> misfit(QuorumView present) {
            return peers.keySet().stream()
                    .filter(peer -> present.member(peer).isPresent())
                    .findAny()
                    .map(peer -> peer + " is already a member");
        }
    }

    /** Lets listeners vote from now on, all of them at once. */
    record Promote(Set<PeerId> listeners) implements QuorumChange {
        public Promote {
            listeners = Set.copyOf(listeners);
        }

        @Override
        public Optional<String> misfit(QuorumView present) {
            return unless(
                    !listeners.isEmpty() && listeners.stream().allMatch(present::isListener),
                    listeners + " are not all listeners");
        }
    }

    /** Removes a listener, or a voter other than the leader. */
    record Remove(PeerId peer) implements QuorumChange {
        @Override
        public Optional<String> misfit(QuorumView present) {
            return unless(present.member(peer).isPresent(), peer + " is not a member")
                    .or(() -> unlessLeader(peer, present));
        }
    }

    /** Removes a voter other than the leader and lets a listener vote in its place. */
    record Replace(PeerId voter, PeerId listener) implements QuorumChange {
        @Override
        public Optional<String> misfit(QuorumView present) {
            return unless(present.isVoter(voter), voter + " is not a voter")
                    .or(() -> unless(present.isListener(listener), listener + " is not a listener"))
                    .or(() -> unlessLeader(voter, present));
        }
    }

    /** Makes a voter other than the leader a listener, and lets a listener vote in its place. */
    record Swap(PeerId voter, PeerId listener) implements QuorumChange {
        @Override
        public Optional<String> misfit(QuorumView present) {
            return new Replace(voter, listener).misfit(present);
        }
    }

    private static String names(Set<PeerId> peers) {
        return peers.stream().map(PeerId::nodeId).sorted().collect(Collectors.joining(", "));
    }

    private static Optional<String> unlessLeader(PeerId peer, QuorumView present) {
        return unless(
                !present.leadership().leader().equals(Optional.of(peer)),
                peer + " is the controller: transfer the leadership first");
    }

    private static Optional<String> unless(boolean fits, String misfit) {
        return fits ? Optional.empty() : Optional.of(misfit);
    }
}

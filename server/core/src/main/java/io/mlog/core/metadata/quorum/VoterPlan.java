package io.mlog.core.metadata.quorum;

import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import io.mlog.model.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides the next step towards the quorum that a cluster should have: every node that belongs to
 * it is a member, and an odd number of them, up to five, votes.
 *
 * <table>
 * <caption>Steps, the first that applies</caption>
 * <tr><td>a member's node does not belong to the cluster any more</td><td>it is removed; a listener
 * that has caught up takes the place of a removed voter, if there is one; a leader hands over
 * first</td></tr>
 * <tr><td>a member's node belongs to the cluster with another directory</td><td>once the new peer
 * has caught up, it takes the place of the old one</td></tr>
 * <tr><td>nodes belong to the cluster, run and are no members</td><td>they are added as listeners
 * in one change</td></tr>
 * <tr><td>odd number of voters, two listeners have caught up</td><td>both are promoted in one
 * change</td></tr>
 * <tr><td>even number of voters, one listener has caught up</td><td>it is promoted</td></tr>
 * <tr><td>a voter has been offline for long</td><td>it swaps roles with a listener</td></tr>
 * <tr><td>a listener would spread the voters better over the racks</td><td>it swaps roles with a
 * voter</td></tr>
 * </table>
 *
 * <p>An even number of voters survives no more failures than the odd one below it and more often
 * lacks a majority; so two are promoted at once and one listener alone waits. An even number arises
 * only when a voter leaves and no listener can take its place. No member is removed because of a
 * failure: otherwise a cluster could shrink itself to ever smaller majorities.
 */
public final class VoterPlan {
    /** More voters make every command slower and hardly anything safer. */
    public static final int MOST_VOTERS = 5;

    /** A listener has caught up when it lacks no more entries than this. */
    public static final long MOST_LAG = 1000;

    /** A member that has not answered for this long is not counted on. */
    public static final long MOST_SILENCE_MS = 2000;

    /** The leader holds a batch of its log or snapshot in memory for each node that it adds. */
    public static final int MOST_ADDED = 16;

    private final QuorumView view;
    private final Set<PeerId> belonging;
    private final Map<PeerId, HostPort> present;
    private final VoterPreferences preferences;

    /** The next step, with its reason for the log. */
    public sealed interface Step {
        /** The reason. */
        String why();

        /** What the step does. */
        default String action() {
            return switch (this) {
                case Change step -> step.change.action();
                case HandOver step -> "transferring the controller role to " + step.to.nodeId();
            };
        }

        /** Make a change of the members. */
        record Change(QuorumChange change, String why) implements Step {}

        /** Transfer the leadership. */
        record HandOver(PeerId to, String why) implements Step {}
    }

    private VoterPlan(
            QuorumView view,
            Set<PeerId> belonging,
            Map<PeerId, HostPort> present,
            VoterPreferences preferences) {
        this.preferences = preferences;
        this.view = view;
        this.belonging = new TreeSet<>(belonging);
        this.present = new TreeMap<>(present);
    }

    /**
     * The next step; empty when there is nothing to do, or nothing can be done now.
     *
     * @param view of the leader; on any other node there is never a step
     * @param belonging the peers that belong to the cluster by its metadata, one for each node
     * @param present the peers whose processes run, with their Raft addresses
     */
    public static Optional<Step> next(
            QuorumView view,
            Set<PeerId> belonging,
            Map<PeerId, HostPort> present,
            VoterPreferences preferences) {
        if (!view.leadership().leading() || !view.stable()) {
            return Optional.empty();
        }
        VoterPlan plan = new VoterPlan(view, belonging, present, preferences);
        return plan.takeOut()
                .or(plan::add)
                .or(plan::promote)
                .or(plan::replaceOffline)
                .or(plan::spread);
    }

    private Optional<Step> takeOut() {
        return view.members().stream()
                .filter(member -> !belonging.contains(member.id()))
                .map(member ->
                        successorOf(member.id())
                                .map(successor -> replace(member, successor))
                                .orElseGet(() -> dismiss(member)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** The peer of the same node with its present directory. */
    private Optional<PeerId> successorOf(PeerId peer) {
        return belonging.stream().filter(other -> other.nodeId().equals(peer.nodeId())).findAny();
    }

    private Optional<Step> replace(QuorumMember wiped, PeerId successor) {
        String why = "%s rejoined as %s".formatted(wiped.id(), successor);
        boolean isVoter = view.isVoter(successor);
        if (isLeader(wiped) || (!isVoter && !isSpare(successor))) {
            return Optional.empty();
        }
        return wiped.voter() && !isVoter
                ? change(new QuorumChange.Replace(wiped.id(), successor), why)
                : change(new QuorumChange.Remove(wiped.id()), why);
    }

    private Optional<Step> dismiss(QuorumMember member) {
        String why = member.id() + " no longer belongs to the cluster";
        if (!member.voter()) {
            return change(new QuorumChange.Remove(member.id()), why);
        }
        if (isLeader(member)) {
            return view.voters().stream()
                    .filter(voter -> belonging.contains(voter.id()) && isLive(voter))
                    .findFirst()
                    .map(voter -> new Step.HandOver(voter.id(), why));
        }
        Optional<PeerId> heir = heirOf(member.id());
        if (heir.isPresent()) {
            return change(new QuorumChange.Replace(member.id(), heir.get()), why);
        }
        return isMajorityLiveWithout(member)
                ? change(new QuorumChange.Remove(member.id()), why)
                : Optional.empty();
    }

    private Optional<Step> add() {
        Map<PeerId, HostPort> added =
                present.entrySet().stream()
                        .filter(peer -> belonging.contains(peer.getKey()))
                        .filter(peer -> view.member(peer.getKey()).isEmpty())
                        .limit(MOST_ADDED)
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        return added.isEmpty()
                ? Optional.empty()
                : change(
                        new QuorumChange.AddListeners(added),
                        added.size() == 1 ? "it has registered" : "they have registered");
    }

    private Optional<Step> promote() {
        int voters = view.voters().size();
        int wanted = voters % 2 == 0 ? 1 : 2;
        List<PeerId> spares = spares();
        return voters + wanted <= MOST_VOTERS && spares.size() >= wanted
                ? change(
                        new QuorumChange.Promote(toPromote(wanted)),
                        "the quorum has %s and %s"
                                .formatted(
                                        Plural.of(voters, "voter"),
                                        Plural.of(spares.size(), "caught-up observer")))
                : Optional.empty();
    }

    private Set<PeerId> toPromote(int count) {
        List<PeerId> voters = new ArrayList<>(voterIds());
        int before = voters.size();
        while (voters.size() < before + count) {
            voters.add(bestSpare(voters).orElseThrow());
        }
        return Set.copyOf(voters.subList(before, voters.size()));
    }

    /** The voter becomes a listener and is not removed, so it can return as a broker. */
    private Optional<Step> replaceOffline() {
        return view.voters().stream()
                .filter(voter -> preferences.swaps() && !isLeader(voter))
                .filter(voter ->
                        voter.silentMs().orElse(0)
                                >= Math.max(preferences.offlineMs(), MOST_SILENCE_MS + 1))
                .flatMap(voter ->
                        heirOf(voter.id()).stream()
                                .map(heir ->
                                        swap(
                                                voter.id(),
                                                heir,
                                                "%s has been offline for %d s"
                                                        .formatted(
                                                                voter.id(),
                                                                voter.silentMs().orElse(0)
                                                                        / 1000))))
                .findFirst();
    }

    /** Only while every voter responds. Each swap lowers the number of pairs that share a rack. */
    private Optional<Step> spread() {
        if (!preferences.swaps() || !view.voters().stream().allMatch(VoterPlan::isLive)) {
            return Optional.empty();
        }
        for (QuorumMember voter : view.voters()) {
            List<PeerId> others = votersWithout(voter.id());
            Optional<PeerId> heir =
                    bestSpare(others)
                            .filter(spare ->
                                    preferences.neighbors(spare, others)
                                            < preferences.neighbors(voter.id(), others));
            if (heir.isPresent() && !isLeader(voter)) {
                return Optional.of(
                        swap(
                                voter.id(),
                                heir.get(),
                                voter.id() + " shares its rack with other voters"));
            }
        }
        return Optional.empty();
    }

    private static Step swap(PeerId voter, PeerId listener, String why) {
        return new Step.Change(new QuorumChange.Swap(voter, listener), why);
    }

    private Optional<PeerId> heirOf(PeerId voter) {
        return bestSpare(votersWithout(voter));
    }

    /** The spare in the rack with the fewest of these voters. */
    private Optional<PeerId> bestSpare(List<PeerId> voters) {
        return spares().stream()
                .filter(spare -> !voters.contains(spare))
                .min(Comparator.comparingInt(spare -> preferences.neighbors(spare, voters)));
    }

    private List<PeerId> voterIds() {
        return view.voters().stream().map(QuorumMember::id).toList();
    }

    private List<PeerId> votersWithout(PeerId voter) {
        return voterIds().stream().filter(other -> !other.equals(voter)).toList();
    }

    /** Listeners that could vote, except those that are to replace a voter of their own node. */
    private List<PeerId> spares() {
        Predicate<PeerId> hasFormer =
                peer ->
                        view.voters().stream()
                                .anyMatch(voter -> voter.id().nodeId().equals(peer.nodeId()));
        return view.listeners().stream()
                .map(QuorumMember::id)
                .filter(this::isSpare)
                .filter(hasFormer.negate())
                .toList();
    }

    private boolean isSpare(PeerId peer) {
        return belonging.contains(peer)
                && view.member(peer)
                        .filter(member -> !member.voter() && isLive(member) && isCaughtUp(member))
                        .isPresent();
    }

    private boolean isMajorityLiveWithout(QuorumMember member) {
        List<QuorumMember> rest =
                view.voters().stream().filter(voter -> !voter.equals(member)).toList();
        return rest.stream().filter(VoterPlan::isLive).count() > rest.size() / 2;
    }

    private boolean isLeader(QuorumMember member) {
        return view.leadership().leader().equals(Optional.of(member.id()));
    }

    private boolean isCaughtUp(QuorumMember member) {
        return member.matchIndex().isPresent()
                && member.matchIndex().getAsLong() + MOST_LAG >= view.commitIndex();
    }

    private static boolean isLive(QuorumMember member) {
        return member.silentMs().isPresent() && member.silentMs().getAsLong() <= MOST_SILENCE_MS;
    }

    private static Optional<Step> change(QuorumChange change, String why) {
        return Optional.of(new Step.Change(change, why));
    }
}

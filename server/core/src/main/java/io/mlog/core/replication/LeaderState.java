package io.mlog.core.replication;

import io.mlog.core.replication.HighWatermark.Durability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leader's replication state for one leader epoch of a partition. It tracks the progress of
 * each follower, advances the high watermark (R1, R2), and decides which ISR to propose (R4). The
 * rule numbers refer to {@code docs/internals/replication.md}.
 *
 * <p>Events arrive through {@link #updateLocalLog}, {@link #fetched}, {@link #changed} and {@link
 * #tick}. The caller then reads the high watermark and takes the {@link #proposal}. The leader
 * learns the outcome of a proposal only from {@link #changed}: an image with a higher partition
 * epoch ends every proposal of a lower epoch. A rejection or a timeout ends no proposal, because
 * the command may still be applied.
 *
 * <p>Guarded by the partition's lock. Allocates nothing unless there is an ISR change to propose.
 */
public final class LeaderState {
    /**
     * A proposal is sent again if no image has ended it within this time. {@code Retry} is not
     * used, because core cannot depend on services.
     */
    private static final long PROPOSAL_RETRY_MS = 1000;

    private final IsrMember self;
    private final int leaderEpoch;
    private final long epochStart;
    private final HighWatermark highWatermark;
    private final IsrLimits limits;
    private final MonotonicClock time;
    private PartitionView view;
    private boolean enoughReplicas;
    private FollowerProgress[] followers = {};
    private long safeOffset = FollowerProgress.UNSEEN;
    private long joinLogStart;
    private boolean proposalOpen;
    private long proposedMs;
    private long earliestResignationMs;
    private Set<Integer> avoided = Set.of();
    private Optional<IsrProposal> toSend = Optional.empty();

    /**
     * Begins the leader epoch in which {@code view} names {@code self} as the leader.
     *
     * @param epochStart the current log end offset
     * @param highWatermark the replica's high watermark, which this leader advances from now on
     */
    public LeaderState(
            IsrMember self,
            PartitionView view,
            long epochStart,
            HighWatermark highWatermark,
            IsrLimits limits,
            long nowMs) {
        if (view.leader() != self.brokerId()) {
            throw new IllegalStateException(
                    "broker %d cannot lead: the leader in epoch %d is broker %d"
                            .formatted(self.brokerId(), view.leaderEpoch(), view.leader()));
        }
        this.self = self;
        this.leaderEpoch = view.leaderEpoch();
        this.epochStart = epochStart;
        this.highWatermark = highWatermark;
        this.limits = limits;
        this.time = new MonotonicClock(nowMs, Math.max(1, limits.lagTimeMs() / 2));
        this.view = view;
        applyView(view, time.at(nowMs), true);
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** The start offset of this leader epoch. Records below it are from earlier epochs. */
    public long epochStart() {
        return epochStart;
    }

    /**
     * Whether the high watermark has reached the epoch's start offset. Until then the previous
     * leader may have exposed a higher value, so this leader does not report its own (R8).
     */
    public boolean hasReachedEpochStart() {
        return highWatermark.value() >= epochStart;
    }

    /** Whether records can be committed: the committed ISR has at least the min ISR size (R2). */
    public boolean enoughReplicas() {
        return enoughReplicas;
    }

    /** Whether the partition has other replicas to wait for. */
    public boolean hasFollowers() {
        return followers.length > 0;
    }

    /** The partition metadata that this leader currently uses. */
    public PartitionView view() {
        return view;
    }

    /** Records an append or flush of the leader's own log, which may advance the high watermark. */
    public void updateLocalLog(Durability durability, long flushedOffset, long logEndOffset) {
        safeOffset = durability.safeOffset(flushedOffset, logEndOffset);
        advance();
    }

    /**
     * Records a fetch, by which a follower confirms that it has all records below {@code
     * fetchOffset}. The caller has verified that the logs do not diverge below that offset (R5).
     *
     * @return whether the fetch counts; it does only if it comes from the current, unfenced
     *     incarnation of a replica's broker
     */
    public boolean fetched(IsrMember replica, long fetchOffset, long logEndOffset, long nowMs) {
        long now = advanceClock(nowMs);
        FollowerProgress follower = find(replica.brokerId());
        if (follower == null || !follower.isLive(replica.bootEpoch())) {
            return false;
        }
        follower.fetched(fetchOffset, logEndOffset, limits.lagRecords(), now);
        advance();
        if (!follower.committed()) {
            if (follower.isOut() && follower.hasReached(joinOffset())) {
                follower.joins(now);
            }
            review(now);
        }
        return true;
    }

    /**
     * Returns an idle fetch, which is a cheaper way to repeat the follower's last {@link #fetched}.
     * Returns null unless the follower is in the ISR and has all records.
     *
     * @param ended runs, on any thread, when the idle fetch ends; see {@link #isIdle}
     */
    public @Nullable IdleFetch idleFetch(
            IsrMember replica, long logEndOffset, FetchHeartbeat heartbeat, Runnable ended) {
        FollowerProgress follower = find(replica.brokerId());
        return follower != null
                        && follower.isLive(replica.bootEpoch())
                        && follower.committed()
                        && follower.hasReached(logEndOffset)
                ? follower.beginIdle(heartbeat, ended)
                : null;
    }

    /**
     * A follower reports the log start offset that is durable on its disk (R13). Call it before
     * {@link #fetched} for the same request.
     */
    public void reportedLogStart(IsrMember replica, long logStartOffset) {
        FollowerProgress follower = find(replica.brokerId());
        if (follower != null && follower.isLive(replica.bootEpoch())) {
            follower.logStartOffset(Math.max(0, logStartOffset));
        }
    }

    /**
     * The deletion of the records below {@code offset} may be acknowledged, by this leader or by an
     * earlier one. From now on a follower joins the ISR only with that log start offset (R13).
     */
    public void deletedBefore(long offset) {
        joinLogStart = Math.max(joinLogStart, offset);
    }

    /**
     * The log start offset that is durable on every replica that may be elected (R13).
     *
     * @param durableLogStartOffset the leader's own
     */
    public long lowWatermark(long durableLogStartOffset) {
        long lowest = durableLogStartOffset;
        for (FollowerProgress each : followers) {
            if (each.inMaximalIsr()) {
                lowest = Math.min(lowest, each.logStartOffset());
            }
        }
        return lowest;
    }

    /** The followers that keep the {@link #lowWatermark} below {@code offset}. */
    public List<Integer> followersStartingBelow(long offset) {
        return Arrays.stream(followers)
                .filter(each -> each.inMaximalIsr() && each.logStartOffset() < offset)
                .map(FollowerProgress::brokerId)
                .toList();
    }

    /** The log start offsets that the followers have reported, by broker ID. */
    public Map<Integer, Long> followerLogStarts() {
        return Arrays.stream(followers)
                .collect(
                        Collectors.toMap(
                                FollowerProgress::brokerId, each -> each.logStartOffset()));
    }

    /** Whether that follower has reported a log start offset at or below {@code offset}. */
    public boolean retains(int brokerId, long offset) {
        FollowerProgress follower = find(brokerId);
        return follower != null && follower.logStartOffset() <= offset;
    }

    /** Sets the brokers whose disks are slow; see {@link SlowDisks#avoided}. */
    public void avoid(Set<Integer> brokers) {
        avoided = brokers;
    }

    /** Applies newer metadata of the same leader epoch. An older partition epoch is ignored. */
    public void changed(PartitionView newer, long nowMs) {
        if (newer.leaderEpoch() != leaderEpoch || newer.leader() != self.brokerId()) {
            throw new IllegalStateException(
                    "leader epoch %d of broker %d is not continued by epoch %d of broker %d"
                            .formatted(
                                    leaderEpoch,
                                    self.brokerId(),
                                    newer.leaderEpoch(),
                                    newer.leader()));
        }
        if (newer.partitionEpoch() < view.partitionEpoch()) {
            return;
        }
        long now = advanceClock(nowMs);
        applyView(newer, now, newer.partitionEpoch() > view.partitionEpoch());
        advance();
        review(now);
    }

    /**
     * Proposes to remove lagging followers from the ISR, and repeats a proposal whose outcome is
     * still unknown.
     *
     * @param controllerSilentMs how long this broker has had no contact with a controller
     */
    public void tick(long controllerSilentMs, long nowMs) {
        long now = advanceClock(nowMs);
        if (controllerSilentMs > limits.lagTimeMs() / 2) {
            // A resignation would be applied only after the outage, when the followers are back.
            earliestResignationMs = now + limits.lagTimeMs();
        }
        for (FollowerProgress each : followers) {
            each.updateProgress(safeOffset, now);
        }
        review(now);
    }

    /**
     * Whether ticks can be suspended; call it after a {@link #tick}. If so, further ticks change
     * nothing until an idle fetch ends, a session is no longer alive, the controller is silent, or
     * the metadata or the avoided brokers change.
     */
    public boolean isIdle(Predicate<FetchHeartbeat> alive) {
        if (proposalOpen || !avoided.isEmpty()) {
            return false;
        }
        for (FollowerProgress each : followers) {
            if (!each.isIdle(alive)) {
                return false;
            }
        }
        return true;
    }

    /** Takes the ISR proposal to send, if any. Each proposal is returned only once. */
    public Optional<IsrProposal> proposal() {
        Optional<IsrProposal> taken = toSend;
        if (taken
                .isPresent()) { // Storing a reference makes the garbage collector scan this object.
            toSend = Optional.empty();
        }
        return taken;
    }

    /** The last known status of each follower, in the order of the replica assignment. */
    public List<FollowerStatus> followers(long nowMs) {
        long now = advanceClock(nowMs);
        List<FollowerStatus> all = new ArrayList<>(followers.length);
        for (FollowerProgress each : followers) {
            all.add(
                    new FollowerStatus(
                            each.brokerId(),
                            each.committed(),
                            each.fetchOffset(),
                            each.sinceCaughtUpMs(now)));
        }
        return all;
    }

    /** Returns the monotonic time, after counting the renewals of idle fetches. */
    private long advanceClock(long nowMs) {
        long before = time.latest();
        long now = time.at(nowMs);
        for (FollowerProgress each : followers) {
            each.countRenewal(nowMs, now - before, now);
        }
        return now;
    }

    private void applyView(PartitionView newer, long now, boolean newPartitionEpoch) {
        view = newer;
        enoughReplicas = newer.isr().size() >= newer.minIsr();
        FollowerProgress[] next = new FollowerProgress[followerCount(newer)];
        int i = 0;
        for (int replica : newer.replicas()) {
            if (replica != self.brokerId()) {
                FollowerProgress known = find(replica);
                next[i++] = known == null ? new FollowerProgress(replica, now) : known;
            }
        }
        followers = next;
        for (FollowerProgress each : followers) {
            each.endIdle();
            Long brokerEpoch = newer.liveBoots().get(each.brokerId());
            each.updateBrokerEpoch(
                    brokerEpoch == null ? FollowerProgress.NO_BROKER_EPOCH : brokerEpoch, now);
            if (newPartitionEpoch) {
                each.committed(
                        newer.isr().contains(each.brokerId()),
                        newer.eligible().contains(each.brokerId()));
            }
        }
        if (newPartitionEpoch) {
            proposalOpen = false;
            toSend = Optional.empty();
        }
    }

    private int followerCount(PartitionView newer) {
        return (int) newer.replicas().stream().filter(id -> id != self.brokerId()).count();
    }

    private void advance() {
        if (!enoughReplicas()) {
            return;
        }
        long candidate = safeOffset;
        for (FollowerProgress each : followers) {
            if (each.inMaximalIsr()) {
                candidate = Math.min(candidate, each.fetchOffset());
            }
        }
        highWatermark.raise(candidate);
    }

    private long joinOffset() {
        return Math.max(highWatermark.value(), epochStart);
    }

    /**
     * Whether this leader appears to be isolated: no live follower in the ISR has fetched within
     * {@code silentMs}, although those followers could commit without this leader and the leader
     * cannot commit without them. They cannot reach the leader, but may reach each other.
     */
    private boolean isIsolated(long silentMs, long now) {
        int silent = 0;
        for (FollowerProgress each : followers) {
            if (each.isLiveMember()) {
                if (each.silentMs(now) <= silentMs) {
                    return false;
                }
                silent++;
            }
        }
        return view.minIsr() > 1 && silent >= view.minIsr();
    }

    private void resign(long now) {
        if (now >= earliestResignationMs
                && (!proposalOpen || now - proposedMs >= PROPOSAL_RETRY_MS)) {
            proposalOpen = true;
            proposedMs = now;
            toSend = view.resignation();
        }
    }

    private void review(long now) {
        if (isIsolated(limits.lagTimeMs(), now)) {
            resign(now);
            return;
        }
        boolean matchesCommitted = true;
        boolean matchesProposed = true;
        int inSync = 1;
        for (FollowerProgress each : followers) {
            boolean inIsr = belongsInIsr(each, now);
            inSync += inIsr ? 1 : 0;
            matchesCommitted &= inIsr == each.committed();
            matchesProposed &= inIsr == each.inLastProposal();
        }
        // Commits wait for the eligible replicas until a new ISR releases them, and that ISR needs
        // at least min ISR members.
        matchesCommitted &= view.eligible().isEmpty() || inSync < view.minIsr();
        boolean due =
                proposalOpen
                        ? !matchesProposed || now - proposedMs >= PROPOSAL_RETRY_MS
                        : !matchesCommitted;
        if (due) {
            propose(now);
        }
    }

    /**
     * Whether the proposed ISR should contain the follower. While all followers are silent, the
     * first one to exceed the lag time stays, because without it too few would remain to take over
     * the partition.
     */
    private boolean belongsInIsr(FollowerProgress follower, long now) {
        return (qualifies(follower, now) && !isExcludedForSlowDisk(follower, now))
                || (follower.catchesUp(safeOffset, limits, now)
                        && qualifiedCount(now) < view.minIsr())
                || (follower.isLiveMember() && isIsolated(limits.lagTimeMs() / 2, now));
    }

    /** Whether the follower's disk is slow, and enough members with other disks keep up. */
    private boolean isExcludedForSlowDisk(FollowerProgress follower, long now) {
        if (avoided.isEmpty() || !avoided.contains(follower.brokerId())) {
            return false;
        }
        int others = avoided.contains(self.brokerId()) ? 0 : 1;
        for (FollowerProgress each : followers) {
            if (each.committed() && !avoided.contains(each.brokerId()) && qualifies(each, now)) {
                others++;
            }
        }
        return others >= view.minIsr();
    }

    private boolean qualifies(FollowerProgress follower, long now) {
        return follower.qualifiesForIsr(joinOffset(), joinLogStart, limits, now);
    }

    /** How many replicas keep up, the leader included. */
    private int qualifiedCount(long now) {
        int count = 1;
        for (FollowerProgress each : followers) {
            if (qualifies(each, now)) {
                count++;
            }
        }
        return count;
    }

    private void propose(long now) {
        List<IsrMember> proposedIsr = new ArrayList<>(view.replicas().size());
        for (int replica : view.replicas()) {
            FollowerProgress follower = find(replica);
            if (follower == null) {
                proposedIsr.add(self);
            } else if (belongsInIsr(follower, now)) {
                proposedIsr.add(follower.member());
            }
        }
        for (FollowerProgress each : followers) {
            each.proposed(proposedIsr.contains(each.member()));
        }
        proposalOpen = true;
        proposedMs = now;
        toSend = Optional.of(new IsrProposal(leaderEpoch, view.partitionEpoch(), proposedIsr));
    }

    private @Nullable FollowerProgress find(int brokerId) {
        for (FollowerProgress each : followers) {
            if (each.brokerId() == brokerId) {
                return each;
            }
        }
        return null;
    }
}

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
 * The leader's side of a partition for one leader epoch: how far each follower has come, how far
 * the high watermark may go (R1, R2), and which in-sync set to wish for (R4). Rules by their
 * numbers are those of the replication design, see {@code docs/internals/replication.md}.
 *
 * <p>Events come in by {@link #local}, {@link #fetched}, {@link #changed} and {@link #tick}; the
 * caller then looks at the high watermark and takes the {@link #proposal}. What became of a
 * proposal is learnt from {@link #changed} alone: an image with a higher partition epoch ends every
 * proposal made on a lower one, a refusal or a time-out ends none, since the command may still be
 * applied.
 *
 * <p>Owned by the partition's lock. Allocates nothing unless there is something to propose.
 */
public final class LeaderState {
    /** After this time without an image a proposal is made again. */
    private static final long PROPOSE_AGAIN_MS = 1000;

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
    private long earliestHandOverMs;
    private Set<Integer> avoided = Set.of();
    private Optional<IsrProposal> toSend = Optional.empty();

    /**
     * Begins the leadership that {@code view} gives to {@code self}.
     *
     * @param epochStart the log end offset at this moment
     * @param highWatermark the replica's, which this leadership raises from now on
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
        takeIn(view, time.at(nowMs), true);
    }

    /** Number of this leadership. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** First offset of this leadership: below it are the records of earlier ones. */
    public long epochStart() {
        return epochStart;
    }

    /**
     * Whether the high watermark has reached the epoch's start. Until then the leader before may
     * have exposed a higher one, so this one's is told to nobody (R8).
     */
    public boolean settled() {
        return highWatermark.value() >= epochStart;
    }

    /** Whether records can become committed: the committed ISR has its least size (R2). */
    public boolean enoughReplicas() {
        return enoughReplicas;
    }

    /** Whether there is anybody to wait for. */
    public boolean hasFollowers() {
        return followers.length > 0;
    }

    /** The metadata that it goes by. */
    public PartitionView view() {
        return view;
    }

    /** The leader's own log was appended to or flushed; the high watermark may follow. */
    public void local(Durability durability, long flushedOffset, long logEndOffset) {
        safeOffset = durability.safeOffset(flushedOffset, logEndOffset);
        advance();
    }

    /**
     * A follower says that it has everything below {@code fetchOffset}; its log was compared with
     * the leader's and does not differ below that (R5).
     *
     * @return whether it counts: only a replica's present, unfenced boot does
     */
    public boolean fetched(IsrMember who, long fetchOffset, long logEndOffset, long nowMs) {
        long now = passTime(nowMs);
        FollowerProgress follower = find(who.brokerId());
        if (follower == null || !follower.isLive(who.bootEpoch())) {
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
     * A cheaper way to repeat the follower's last {@link #fetched}; null unless the follower is in
     * sync and has all records.
     *
     * @param ended runs, on any thread, when the fetch ends; see {@link #rests}
     */
    public @Nullable IdleFetch idleFetch(
            IsrMember who, long logEndOffset, FetchHeartbeat heartbeat, Runnable ended) {
        FollowerProgress follower = find(who.brokerId());
        return follower != null
                        && follower.isLive(who.bootEpoch())
                        && follower.committed()
                        && follower.hasReached(logEndOffset)
                ? follower.beginIdle(heartbeat, ended)
                : null;
    }

    /**
     * A follower reports the log start offset that is durable on its disk (R13). Call it before
     * {@link #fetched} for the same request.
     */
    public void reportedLogStart(IsrMember who, long logStartOffset) {
        FollowerProgress follower = find(who.brokerId());
        if (follower != null && follower.isLive(who.bootEpoch())) {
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

    /** Takes the brokers whose disks are slow; see {@link SlowDisks#avoided}. */
    public void avoid(Set<Integer> brokers) {
        avoided = brokers;
    }

    /** A newer image, of this same leader epoch; an older one is not obeyed. */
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
        long now = passTime(nowMs);
        takeIn(newer, now, newer.partitionEpoch() > view.partitionEpoch());
        advance();
        review(now);
    }

    /**
     * Time has passed: demotes who lags, and repeats a proposal of which nothing was heard.
     *
     * @param controllerSilentMs for how long this broker has had no contact with a controller
     */
    public void tick(long controllerSilentMs, long nowMs) {
        long now = passTime(nowMs);
        if (controllerSilentMs > limits.lagTimeMs() / 2) {
            // A resignation would be applied only after the outage, when the followers are back.
            earliestHandOverMs = now + limits.lagTimeMs();
        }
        for (FollowerProgress each : followers) {
            each.looked(safeOffset, now);
        }
        review(now);
    }

    /**
     * After a {@link #tick}: whether further ticks change nothing until an idle fetch ends, a
     * session is no longer alive, the controller is silent, or the metadata or the avoided brokers
     * change.
     */
    public boolean rests(Predicate<FetchHeartbeat> alive) {
        if (proposalOpen || !avoided.isEmpty()) {
            return false;
        }
        for (FollowerProgress each : followers) {
            if (!each.rests(alive)) {
                return false;
            }
        }
        return true;
    }

    /** The proposal to send, once. */
    public Optional<IsrProposal> proposal() {
        Optional<IsrProposal> taken = toSend;
        if (taken
                .isPresent()) { // Storing a reference makes the garbage collector scan this object.
            toSend = Optional.empty();
        }
        return taken;
    }

    /** What the followers were seen to have, in the order of the replicas. */
    public List<FollowerStatus> followers(long nowMs) {
        long now = passTime(nowMs);
        List<FollowerStatus> all = new ArrayList<>(followers.length);
        for (FollowerProgress each : followers) {
            all.add(
                    new FollowerStatus(
                            each.brokerId(),
                            each.committed(),
                            each.fetchOffset(),
                            each.sinceCurrentMs(now)));
        }
        return all;
    }

    /** Returns the steady time, after counting the renewals of idle fetches. */
    private long passTime(long nowMs) {
        long before = time.latest();
        long now = time.at(nowMs);
        for (FollowerProgress each : followers) {
            each.countRenewal(nowMs, now - before, now);
        }
        return now;
    }

    private void takeIn(PartitionView newer, long now, boolean newPartitionEpoch) {
        view = newer;
        enoughReplicas = newer.isr().size() >= newer.minIsr();
        FollowerProgress[] next = new FollowerProgress[followersOf(newer)];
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
            Long boot = newer.liveBoots().get(each.brokerId());
            each.boot(boot == null ? FollowerProgress.NO_BOOT : boot, now);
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

    private int followersOf(PartitionView newer) {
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
     * Whether none of the live in-sync followers has asked for anything for so long, though they
     * could commit without this leader and it cannot without them: they do not reach it, and may
     * reach each other.
     */
    private boolean isCutOff(long silentMs, long now) {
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

    private void handOver(long now) {
        if (now >= earliestHandOverMs && (!proposalOpen || now - proposedMs >= PROPOSE_AGAIN_MS)) {
            proposalOpen = true;
            proposedMs = now;
            toSend = view.resignation();
        }
    }

    private void review(long now) {
        if (isCutOff(limits.lagTimeMs(), now)) {
            handOver(now);
            return;
        }
        boolean asCommitted = true;
        boolean asProposed = true;
        int inSync = 1;
        for (FollowerProgress each : followers) {
            boolean wished = wishes(each, now);
            inSync += wished ? 1 : 0;
            asCommitted &= wished == each.committed();
            asProposed &= wished == each.inLastProposal();
        }
        // Nothing is committed before those who went are let go, which takes enough others.
        asCommitted &= view.eligible().isEmpty() || inSync < view.minIsr();
        boolean due =
                proposalOpen ? !asProposed || now - proposedMs >= PROPOSE_AGAIN_MS : !asCommitted;
        if (due) {
            propose(now);
        }
    }

    /**
     * Whether the in-sync set should have it. While all are silent the first one to exceed the lag
     * time stays: without it the others would be too few to be handed the partition.
     */
    private boolean wishes(FollowerProgress follower, long now) {
        return (deserves(follower, now) && !isSpared(follower, now))
                || (follower.catchesUp(safeOffset, limits, now) && deserving(now) < view.minIsr())
                || (follower.isLiveMember() && isCutOff(limits.lagTimeMs() / 2, now));
    }

    /** Whether the follower's disk is slow, and enough members with other disks keep up. */
    private boolean isSpared(FollowerProgress follower, long now) {
        if (avoided.isEmpty() || !avoided.contains(follower.brokerId())) {
            return false;
        }
        int others = avoided.contains(self.brokerId()) ? 0 : 1;
        for (FollowerProgress each : followers) {
            if (each.committed() && !avoided.contains(each.brokerId()) && deserves(each, now)) {
                others++;
            }
        }
        return others >= view.minIsr();
    }

    private boolean deserves(FollowerProgress follower, long now) {
        return follower.deserves(joinOffset(), joinLogStart, limits, now);
    }

    /** How many replicas keep up, the leader included. */
    private int deserving(long now) {
        int count = 1;
        for (FollowerProgress each : followers) {
            if (deserves(each, now)) {
                count++;
            }
        }
        return count;
    }

    private void propose(long now) {
        List<IsrMember> wished = new ArrayList<>(view.replicas().size());
        for (int replica : view.replicas()) {
            FollowerProgress follower = find(replica);
            if (follower == null) {
                wished.add(self);
            } else if (wishes(follower, now)) {
                wished.add(follower.member());
            }
        }
        for (FollowerProgress each : followers) {
            each.proposed(wished.contains(each.member()));
        }
        proposalOpen = true;
        proposedMs = now;
        toSend = Optional.of(new IsrProposal(leaderEpoch, view.partitionEpoch(), wished));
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

package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.FollowerStatus;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.core.replication.IdleFetch;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.core.replication.LeaderState;
import io.mlog.core.replication.LinkView;
import io.mlog.core.replication.LogComparison;
import io.mlog.core.replication.PartitionView;
import io.mlog.core.replication.SlowDisks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.partitions.keys.KeyIndex;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchStamp;
import io.mlog.records.GapBatch;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader role of a replica. It appends producers' batches, tracks the progress of the
 * followers, and lets {@link LeaderState} decide which records are committed. It owns the waiting
 * produce requests, the followers' waiting fetches, and the high watermark listeners. Guarded by
 * the partition's lock.
 */
final class LeaderReplica implements Role {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderReplica.class);

    private final ReplicaState replica;
    private final LeaderState leadership;
    private final ProducerAdmission admission;
    private final ProduceWaiters produces;
    private final FetchWaiters followerFetches;

    /** The partition's current metadata, for threads that cannot wait for the lock. */
    private volatile PartitionView currentView;

    /** The DeleteRecords requests that wait for the low watermark; null before the first one. */
    private @Nullable ProduceWaiters deletions;

    /** Null until a coordinator listens. */
    private @Nullable HighWatermarkListeners listeners;

    /** Null until a cluster link needs it. */
    private @Nullable LinkedLeader linked;

    /**
     * Begins the leadership that {@code view} assigns to this broker, at the log end offset.
     *
     * @param former this broker's previous leadership, in a lower leader epoch; null if the broker
     *     did not lead. Its waiting produce requests move to this object. So do the followers'
     *     waiting fetches, until they are completed with an error for the changed leader epoch.
     */
    LeaderReplica(ReplicaState replica, PartitionView view, @Nullable LeaderReplica former) {
        this.replica = replica;
        this.currentView = view;
        // The admission of a read-only linked partition has confirmed no transaction guard, so it
        // can be reused. It knows which batches the producers will retry.
        this.admission =
                former != null && former.currentView.link().isCopy()
                        ? former.admission
                        : new ProducerAdmission(replica);
        if (former == null) {
            this.produces =
                    new ProduceWaiters(replica, () -> replica.locked(() -> expire(replica)));
            this.followerFetches = new FetchWaiters(replica.actions());
        } else {
            this.produces = former.produces;
            this.deletions = former.deletions;
            this.followerFetches = former.followerFetches;
            former.endListeners();
        }
        this.leadership =
                new LeaderState(
                        replica.context().self(),
                        view,
                        replica.log().logEndOffset(),
                        replica.highWatermark(),
                        replica.context().isrLimits(),
                        replica.nowMs());
        leadership.avoid(replica.slowDisks().avoided());
        leadership.deletedBefore(replica.tiered().startOffset());
        replica.flushUnlessDurable();
        logMoved();
    }

    @Override
    public int leaderEpoch() {
        return leadership.leaderEpoch();
    }

    @Override
    public int partitionEpoch() {
        return leadership.view().partitionEpoch();
    }

    /** Describes the role in log messages. */
    @Override
    public String toString() {
        return "led here in epoch " + leaderEpoch();
    }

    /** Applies newer metadata with the same leader epoch. */
    void changed(PartitionView view) {
        leadership.changed(view, replica.nowMs());
        currentView = leadership.view();
        applyDecisions();
    }

    /** Called when the log end offset or the flushed offset has advanced. */
    void logMoved() {
        leadership.updateLocalLog(
                replica.flushesBeforeCommit() ? Durability.GROUP : Durability.OS,
                replica.log().flushedOffset(),
                replica.log().logEndOffset());
        applyDecisions();
    }

    /** Whether the high watermark includes everything that earlier leaders have committed. */
    boolean isSettled() {
        return leadership.hasReachedEpochStart();
    }

    /** See {@link io.mlog.partitions.flush.Prefetchable#prefetch}. Any thread. */
    long prefetch() {
        return (produces.full() ? 1L : 0) + (leadership.hasFollowers() ? 1 : 0);
    }

    boolean hasFollowers() {
        return leadership.hasFollowers();
    }

    LeaderStatus status() {
        PartitionView view = leadership.view();
        return new LeaderStatus(
                view.leaderEpoch(),
                view.partitionEpoch(),
                view.replicas().size(),
                view.isr().size(),
                view.minIsr(),
                leadership.followers(replica.nowMs()));
    }

    void tick(long controllerSilentMs) {
        leadership.avoid(replica.slowDisks().avoided());
        leadership.tick(controllerSilentMs, replica.nowMs());
        applyDecisions();
    }

    /**
     * Proposes another ISR member as leader, if there is one, because this log is offline or
     * corrupt and can commit nothing. Call it repeatedly until the metadata names another leader.
     */
    void resign() {
        leadership.view().resignation().ifPresent(this::propose);
    }

    /**
     * Records newer metadata with the same leader epoch while the log is offline. Has no other
     * effect.
     */
    void changedOffline(PartitionView view) {
        leadership.changed(view, replica.nowMs());
        currentView = leadership.view();
        leadership.proposal();
    }

    /**
     * The proposal to elect another leader while this broker's disk accepts no writes. Empty if no
     * replica can take over. With a full disk, produce requests are rejected immediately, so the
     * leader resigns only if enough replicas are in sync without it. With a stalled disk, producers
     * get no response, so the leader always resigns. Any thread; takes no lock, because the lock
     * holder may be waiting for the disk.
     */
    Optional<IsrProposal> resignation(Verdict disk) {
        PartitionView view = currentView;
        return disk == Verdict.STALLED || view.canSpare(view.leader())
                ? view.resignation()
                : Optional.empty();
    }

    /** See {@link SlowDisks#resignation}. Any thread; takes no lock. */
    Optional<IsrProposal> resignation(SlowDisks disks) {
        return disks.resignation(currentView);
    }

    /** Applies the decisions of {@link LeaderState}. */
    private void applyDecisions() {
        if (!(replica.link() instanceof LinkView.Writable)) {
            linked().advanced();
        }
        publish(leadership.hasReachedEpochStart());
        if (deletions != null) {
            deletions.release(
                    leadership.lowWatermark(replica.log().lifecycle().durableLogStartOffset()));
        }
        leadership.proposal().ifPresent(this::propose);
    }

    private void propose(IsrProposal proposal) {
        replica.defer(() ->
                replica.context().proposals().propose(replica.name(), replica.topicId(), proposal));
    }

    // ---- waiting for the high watermark

    /** Publishes the high watermark and wakes the requests that waited for it. */
    private void publish(boolean known) {
        long before = replica.readableEnd();
        if (replica.publish(known)) {
            long now = replica.readableEnd();
            if (listeners != null && now != before) {
                listeners.moved(now);
            }
            produces.release(now);
            replica.wakeMarkedConsumers();
            wakeFollowers();
        }
    }

    /** Wakes the followers that have not seen the present log end or high watermark. */
    private void wakeFollowers() {
        followerFetches.wake(replica.log().logEndOffset(), replica.publishedHighWatermark());
    }

    /** The waiting fetches of followers. */
    FetchWaiters followerFetches() {
        return followerFetches;
    }

    /**
     * Calls {@code listener} with every high watermark of this leadership, beginning with the
     * present one.
     *
     * @return ends the registration; run it with the lock held
     */
    Runnable listen(LongConsumer listener) {
        if (listeners == null) {
            listeners = new HighWatermarkListeners(replica.actions());
        }
        return listeners.add(listener, replica.highWatermark().value());
    }

    private void endListeners() {
        if (listeners != null) {
            listeners.end();
        }
    }

    /**
     * Fails the waiting requests and removes the listeners, because this leader commits nothing
     * more.
     */
    void failWaitingRequests(ErrorCode error, String message) {
        endListeners();
        produces.failAll(error, message);
        if (deletions != null) {
            deletions.failAll(error, message);
        }
    }

    /**
     * Handles the timeout of a waiting produce request. The current leadership responds, because
     * the leadership in which the request began to wait may have ended.
     */
    private static void expire(ReplicaState replica) {
        if (replica.role() instanceof LeaderReplica current) {
            current.expireProduces();
        }
    }

    /** Fails the produce requests that have timed out. The message has the high watermark. */
    private void expireProduces() {
        boolean enough = leadership.enoughReplicas();
        produces.expire(
                enough ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                "the records of "
                        + replica.name()
                        + " were appended but not committed before the timeout: high watermark "
                        + replica.highWatermark().value()
                        + ", log end offset "
                        + replica.log().logEndOffset()
                        + (enough ? "" : "; " + tooFewReplicas())
                        + "; they may still be committed");
    }

    // ---- producers

    /**
     * Appends batches. If they are not committed yet, {@code whenCommitted}, if given, waits for
     * the commit.
     */
    AppendOutcome append(
            ByteBuffer batches,
            Origin origin,
            String principal,
            @Nullable CommitWaiter whenCommitted,
            long timeoutMs,
            long now) {
        AppendOutcome outcome =
                whenCommitted == null
                        ? append(batches, origin, principal, now, false)
                        : appendForAll(batches, origin, principal, now);
        if (whenCommitted == null && outcome instanceof AppendOutcome.Appended) {
            replica.log().writeBuffered(); // It may be a duplicate of a buffered batch.
        }
        return whenCommitted != null
                        && outcome instanceof AppendOutcome.Appended appended
                        && !appended.committed()
                ? await(appended, whenCommitted, timeoutMs)
                : outcome;
    }

    /**
     * Admits a producer's batch as {@link #append} does, but appends nothing. The retry of a stored
     * batch thus gets its original outcome, whatever its conditions yield by now.
     */
    AppendOutcome withhold(
            ByteBuffer batch,
            String principal,
            CommitWaiter whenCommitted,
            long timeoutMs,
            long now) {
        int at = batch.position();
        AppendOutcome known = admission.checkLink(batch, at, now);
        if (known == null && BatchHeader.producerId(batch, at) != BatchHeader.NO_PRODUCER_ID) {
            known = admission.check(batch, at, Origin.PRODUCER, principal, now);
        }
        if (known == null) {
            admission.missed(batch, at, now); // The rejection may still become a retriable one.
            return new AppendOutcome.Withheld(replica.log().logEndOffset());
        }
        return known instanceof AppendOutcome.Appended appended && !appended.committed()
                ? await(appended, whenCommitted, timeoutMs)
                : known;
    }

    /** Appends records with acks=all, unless the ISR is smaller than the min ISR. */
    AppendOutcome appendForAll(ByteBuffer batches, Origin origin, String principal, long now) {
        if (leadership.enoughReplicas()) {
            return append(batches, origin, principal, now, replica.mayBuffer());
        }
        if (origin.hasSequences()) {
            admission.missed(batches, batches.position(), now);
        }
        return new AppendOutcome.Refused(ErrorCode.NOT_ENOUGH_REPLICAS, tooFewReplicas());
    }

    private AppendOutcome append(
            ByteBuffer batches, Origin origin, String principal, long now, boolean mayBuffer) {
        int at = batches.position();
        AppendOutcome readOnly = admission.checkLink(batches, at, now);
        if (readOnly != null) {
            return readOnly;
        }
        skipLostOffsets();
        boolean idempotent = BatchHeader.producerId(batches, at) != BatchHeader.NO_PRODUCER_ID;
        if (idempotent) {
            AppendOutcome known = admission.check(batches, at, origin, principal, now);
            if (known != null) {
                return known;
            }
        }
        long stamp = -1;
        // A batch without records must not be the result of a search by timestamp.
        if (replica.settings().stampsOnAppend() && BatchHeader.recordCount(batches, at) > 0) {
            stamp = replica.context().deletionClock().stampMs(now);
            BatchStamp.logAppendTime(batches, at, stamp);
        }
        long baseOffset;
        try {
            baseOffset = replica.log().append(batches, leadership.leaderEpoch(), now, mayBuffer);
        } catch (MlogException failure) {
            if (failure.code().retriable() && origin.hasSequences()) {
                admission.missed(batches, at, now);
            }
            throw failure;
        }
        long endOffset = replica.log().logEndOffset();
        KeyIndex keys = replica.keys();
        if (keys != null) {
            keys.appended(batches, at);
        }
        if (idempotent) {
            admission.appended(batches, at, origin, now);
        }
        appended();
        return new AppendOutcome.Appended(
                baseOffset,
                endOffset - 1,
                stamp,
                replica.tiered().startOffset(),
                replica.highWatermark().value() >= endOffset);
    }

    /**
     * Covers the offsets that the log has lost at its end with gap batches, so that no new record
     * gets one of them. A link copies those offsets from its source instead.
     *
     * @throws MlogException if the gap cannot be appended
     */
    void skipLostOffsets() {
        PartitionLog log = replica.log();
        long formerEnd = log.formerEndOffset();
        if (formerEnd <= log.logEndOffset() || !(currentView.link() instanceof LinkView.Writable)) {
            return;
        }
        long lostFrom = log.logEndOffset();
        while (log.logEndOffset() < formerEnd) {
            int offsets = (int) Math.min(formerEnd - log.logEndOffset(), RemoteLog.GAP_OFFSETS);
            ByteBuffer gap = ByteBuffer.allocate(BatchHeader.SIZE);
            GapBatch.put(gap, 0, log.logEndOffset(), offsets, leaderEpoch());
            log.appendAsFollower(gap, replica.nowMs());
        }
        LOG.warn(
                "the log of {} ended at offset {}, and continues at its former end offset {}",
                replica.name(),
                lostFrom,
                formerEnd);
        appended();
    }

    /** Starts to replicate and flush the batches that were just appended. */
    void appended() {
        wakeFollowers();
        if (replica.flushesBeforeCommit()) {
            replica.flushSoon();
        } else {
            logMoved();
        }
    }

    LinkedLeader linked() {
        if (linked == null) {
            linked = new LinkedLeader(replica, this, leadership);
        }
        return linked;
    }

    ProducerAdmission admission() {
        return admission;
    }

    private AppendOutcome await(
            AppendOutcome.Appended appended, CommitWaiter whenCommitted, long timeoutMs) {
        if (produces.full()) {
            return new AppendOutcome.Refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    ProduceWaiters.LIMIT
                            + " requests are already waiting for "
                            + replica.name()
                            + " to commit; the records were appended, retry later");
        }
        produces.add(appended.lastOffset() + 1, timeoutMs, whenCommitted);
        return appended;
    }

    private String tooFewReplicas() {
        PartitionView view = leadership.view();
        return "%s has %s %s, but acks=all needs %d (min.insync.replicas)"
                .formatted(
                        replica.name(),
                        Plural.of(view.isr().size(), "in-sync replica"),
                        view.isr(),
                        view.minIsr());
    }

    // ---- deleting records

    /**
     * Raises the log start offset to {@code offset} (-1: to the high watermark). {@code
     * whenDurable} waits until every replica that may be elected has it on disk (R13).
     *
     * @return the new log start offset
     * @throws MlogException when nothing was deleted; {@code whenDurable} is not called then
     */
    long deleteBefore(long offset, long timeoutMs, CommitWaiter whenDurable) {
        if (deletions == null) {
            deletions =
                    new ProduceWaiters(
                            replica, () -> replica.locked(() -> expireDeletions(replica)));
        }
        if (deletions.full()) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "%d requests are already waiting to delete records of %s; retry later"
                            .formatted(ProduceWaiters.LIMIT, replica.name()));
        }
        replica.log().advanceLogStart(Math.max(deletable(offset), remoteStart()));
        long start = replica.tiered().startOffset();
        leadership.deletedBefore(start);
        deletions.add(start, timeoutMs, whenDurable);
        replica.saveLogStartSoon();
        followerFetches.wakeAll();
        applyDecisions();
        return start;
    }

    private long remoteStart() {
        return Math.min(replica.tiered().remote().start(), replica.highWatermark().value());
    }

    /** Resolves the offset of a DeleteRecords request. Throws if the offset is not committed. */
    long deletable(long offset) {
        long end = replica.highWatermark().value();
        boolean mayBeCommitted =
                offset == -1 || (offset > end && offset <= leadership.epochStart());
        if (mayBeCommitted && !leadership.hasReachedEpochStart()) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the high watermark of %s is not known yet in leader epoch %d; retry"
                            .formatted(replica.name(), leaderEpoch()));
        }
        if (offset < -1 || offset > end) {
            throw new MlogException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "the offset for deleting records of %s must be between 0 and the high watermark %d, but is %d"
                            .formatted(replica.name(), end, offset));
        }
        return offset == -1 ? end : offset;
    }

    /** As {@link #expire}, for DeleteRecords requests; the message names the missing brokers. */
    private static void expireDeletions(ReplicaState replica) {
        if (replica.role() instanceof LeaderReplica current && current.deletions != null) {
            long start = replica.tiered().startOffset();
            List<Integer> missing =
                    new ArrayList<>(current.leadership.followersStartingBelow(start));
            if (replica.log().lifecycle().durableLogStartOffset() < start) {
                missing.addFirst(replica.context().self().brokerId());
            }
            current.deletions.expire(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "log start offset %d of %s is not yet durable on brokers %s, so the deleted records could reappear; repeat the request"
                            .formatted(start, replica.name(), missing));
        }
    }

    // ---- followers

    /** The local start offsets of all replicas; empty until each has fetched up to {@code end}. */
    Map<Integer, Long> localStarts(long end) {
        if (leadership.followers(replica.nowMs()).stream()
                .anyMatch(each -> !each.inSync() || each.fetchOffset() < end)) {
            return Map.of();
        }
        Map<Integer, Long> starts = new HashMap<>(leadership.followerLogStarts());
        starts.put(replica.context().self().brokerId(), replica.log().logStartOffset());
        return Map.copyOf(starts);
    }

    /** The brokers that have a replica. */
    List<Integer> replicas() {
        return leadership.view().replicas();
    }

    /**
     * Compares a follower's log with this log, and records the follower's position if the logs
     * match. A fetch from a broker incarnation that is not registered may read, but does not count
     * as progress.
     */
    LogComparison acknowledge(ReplicaIdentity replicaIdentity, ReplicaFetchPartition fetch) {
        long logEndOffset = replica.log().logEndOffset();
        LogComparison comparison =
                LogComparison.of(
                        fetch.fetchOffset(),
                        fetch.lastFetchedEpoch(),
                        replica.log().endOffsetOfEpoch(fetch.lastFetchedEpoch()),
                        replica.log().logStartOffset(),
                        logEndOffset);
        if (comparison instanceof LogComparison.Agrees) {
            IsrMember follower =
                    new IsrMember(replicaIdentity.brokerId(), replicaIdentity.bootEpoch());
            leadership.reportedLogStart(
                    follower, mayStartLower(fetch, logEndOffset) ? 0 : fetch.logStartOffset());
            leadership.fetched(follower, fetch.fetchOffset(), logEndOffset, replica.nowMs());
            applyDecisions();
        }
        return comparison;
    }

    /** See {@link FetchSource#idleFetch}. */
    @Nullable IdleFetch idleFetch(ReplicaIdentity replicaIdentity, FetchHeartbeat heartbeat) {
        return leadership.idleFetch(
                new IsrMember(replicaIdentity.brokerId(), replicaIdentity.bootEpoch()),
                replica.log().logEndOffset(),
                heartbeat,
                replica.tickRequest());
    }

    /** See {@link LeaderState#isIdle}. */
    boolean isIdle(Predicate<FetchHeartbeat> alive) {
        return leadership.isIdle(alive);
    }

    /**
     * Whether the follower has reset its log and has not replicated a batch yet. If the follower's
     * log start offset is inside a batch, that offset moves back to the start of the batch, so it
     * is not final (R13).
     */
    private static boolean mayStartLower(ReplicaFetchPartition fetch, long logEndOffset) {
        return fetch.lastFetchedEpoch() < 0 && fetch.fetchOffset() < logEndOffset;
    }

    /**
     * An in-sync follower from which consumers can read {@code offset}: the follower has that
     * record, and it is committed.
     */
    Optional<Integer> readerOf(long offset, IntPredicate wanted) {
        if (offset > replica.publishedHighWatermark()) {
            return Optional.empty();
        }
        return leadership.followers(replica.nowMs()).stream()
                .filter(follower -> follower.inSync() && follower.fetchOffset() >= offset)
                .map(FollowerStatus::brokerId)
                .filter(id -> leadership.retains(id, offset))
                .filter(wanted::test)
                .findFirst();
    }
}

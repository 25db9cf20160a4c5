package io.mlog.partitions;

import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.FollowerRules;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.records.CopiedRun;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of a replica that copies its leader's log: returns the next position to fetch, takes
 * answers only while they match it (R6), and truncates the log where it differs from the leader's.
 *
 * <p>Guarded by the partition's lock. The lock is not held while the log is being truncated, which
 * waits for the disk: until that is done the role stays, and no other thread writes to the log.
 */
final class FollowerReplica implements Role {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /** How long a follower waits after an answer that it could not append. */
    private static final long PAUSE_MS = 1000;

    private final ReplicaState replica;
    private final FetchTarget partition;
    private final int leader;
    private final FollowerRules followership;
    private final Condition cutEnded;
    private final RemoteRestart remoteRestart;
    private int partitionEpoch;
    private boolean cutting;
    private boolean paused;

    /**
     * A {@link RemoteRestart} or a truncation is in progress, or waits for its thread. Unlike a
     * pause, no timer ends it.
     */
    private boolean restarting;

    /** Nothing is fetched until the corrupt log is replaced, or a repair was attempted. */
    private boolean damaged;

    /** Whether this replica is in sync and too few replicas would be without it. */
    private boolean needed;

    /**
     * A log start offset that the leader relies on; nothing is fetched until it is durable (R13).
     */
    private long takenLogStart;

    /**
     * Whether the leader has agreed with a record that it still has. The whole log is then a prefix
     * of the leader's, also above the high watermark.
     */
    private boolean matchesLeader;

    /**
     * Begins to follow the leader of {@code view}.
     *
     * @param partition this replica as its fetchers see it
     */
    FollowerReplica(ReplicaState replica, FetchTarget partition, PartitionView view) {
        this.replica = replica;
        this.partition = partition;
        this.cutEnded = replica.newCondition();
        this.leader = view.leader();
        this.remoteRestart = new RemoteRestart(replica, view.leaderEpoch());
        this.followership = new FollowerRules(view.leader(), view.leaderEpoch());
        takeIn(view);
    }

    private void takeIn(PartitionView view) {
        int self = replica.context().self().brokerId();
        partitionEpoch = view.partitionEpoch();
        needed = view.isr().contains(self) && !view.canSpare(self);
    }

    /** For the log. */
    @Override
    public String toString() {
        return "follows broker %d in epoch %d".formatted(leader, leaderEpoch());
    }

    @Override
    public int leaderEpoch() {
        return followership.leaderEpoch();
    }

    @Override
    public int partitionEpoch() {
        return partitionEpoch;
    }

    int leaderId() {
        return followership.leaderId();
    }

    // ---- metadata

    /** The replica has taken this role: it has to fetch soon, with a log that is durable enough. */
    void begin(PartitionView view) {
        replica.flushUnlessSafe();
        if (!replica.tiered().remote().isEmpty() && replica.tiered().policy().isDisabled()) {
            // The leader deletes the remote log on the evidence of the reported start offset.
            takenLogStart = replica.log().logStartOffset();
            replica.saveLogStartSoon();
        }
        damaged =
                replica.log().isDamaged()
                        && !view.isr().contains(replica.context().self().brokerId());
        beginAnewWhenLeftOut();
        fetchable();
    }

    /** A newer image of the same leadership. */
    void changed(PartitionView view) {
        takeIn(view);
        beginAnewWhenLeftOut();
    }

    /**
     * Replaces a damaged log by a copy of the leader's, once the metadata does not count on it.
     * Only before it has agreed with the leader's log in this epoch: so the leader has not counted
     * on it either, and cannot before the log is complete again, since nothing is fetched
     * meanwhile.
     */
    private void beginAnewWhenLeftOut() {
        if (!damaged || replica.countedOn() || !replica.repair().needsRebuild()) {
            return;
        }
        damaged = false;
        replica.repair().truncationFailed(false);
        LOG.warn(
                "the local replica of {} is corrupt: rebuilding it from broker {}",
                replica.name(),
                leaderId());
        FollowerTruncation cut = FollowerTruncation.anew(replica.tiered().startOffset());
        cutting = true;
        replica.defer(() -> {
            carryOut(cut);
            replica.locked(this::fetchable);
        });
    }

    /** Continues with a log that is repaired, or that a new copy would not improve. */
    void repairAttempted() {
        if (damaged && !replica.repair().isDue() && !replica.repair().needsRebuild()) {
            damaged = false;
            fetchable();
        }
        beginAnewWhenLeftOut();
    }

    // ---- asking

    /** Tells the fetchers to ask for the position again. */
    void fetchable() {
        replica.defer(() -> replica.context().followers().fetchable(partition));
    }

    /** More of the log is flushed. */
    void logFlushed() {
        if (position().isPresent()) {
            fetchable();
        }
    }

    /**
     * The next position to fetch. Empty until the log is as durable as required. Also empty while
     * the disk takes no writes, unless this replica is needed in the ISR: a follower that does not
     * fetch soon leaves it.
     */
    Optional<FetchPosition> position() {
        if (cutting || (replica.disk() != Verdict.SOUND && !needed)) {
            return Optional.empty();
        }
        long durableStart = replica.log().durableLogStartOffset();
        if (durableStart < Math.min(takenLogStart, replica.log().logStartOffset())) {
            return Optional.empty();
        }
        return paused || restarting || damaged || !replica.isSafe()
                ? Optional.empty()
                : Optional.of(
                        new FetchPosition(
                                followership.leaderId(),
                                followership.leaderEpoch(),
                                replica.log().logEndOffset(),
                                replica.log().latestEpoch(),
                                durableStart));
    }

    // ---- answers

    /** Takes an answer of the leader, as {@link FetchTarget#received}. Takes the lock. */
    void received(FetchPosition asked, ReplicaData data) {
        CopiedRun run =
                CopiedRun.check(
                        data.records(),
                        asked.fetchOffset(),
                        asked.lastFetchedEpoch(),
                        asked.leaderEpoch());
        FollowerTruncation cut;
        replica.lock();
        try {
            cut = takes(asked) ? take(data, run) : null;
        } finally {
            replica.unlock();
        }
        if (cut != null) {
            carryOut(cut);
        }
        replica.runDeferred();
    }

    /** Whether {@code asked} is still the present position. */
    private boolean takes(FetchPosition asked) {
        return replica.stopped() == null
                && replica.role() == this
                && !cutting
                && !paused
                && !restarting
                && followership.takes(
                        asked.leaderId(),
                        asked.leaderEpoch(),
                        asked.fetchOffset(),
                        asked.lastFetchedEpoch(),
                        replica.log().logEndOffset(),
                        replica.log().latestEpoch());
    }

    /** Appends the answer, unless the log must be truncated first: then returns the truncation. */
    private @Nullable FollowerTruncation take(ReplicaData data, CopiedRun run) {
        if (remoteRestart.isNeeded(data)) {
            restarting = true;
            replica.defer(() -> remoteRestart.plan(data, this::restart));
            return null;
        }
        FollowerTruncation cut = cutFor(data);
        // The answer's records are valid only in this call. And only the fetcher's own pauses stop
        // a truncation that removes nothing from being repeated at once.
        if (cut != null && cut.rest() == null && cut.offset() < replica.log().logEndOffset()) {
            restarting = true;
            replica.defer(
                    () -> replica.context().followers().truncate(() -> restart(Optional.of(cut))));
            return null;
        }
        if (cut != null) {
            cutting = true;
        } else if (data.error() == ErrorCode.NONE) {
            append(data, run);
            remoteRestart.copying();
        }
        return cut;
    }

    /** Blocks on the disk, without the lock. */
    private void restart(Optional<FollowerTruncation> cut) {
        if (cut.isPresent() && beginCut()) {
            carryOut(cut.get());
        }
        replica.locked(() -> {
            restarting = false;
            if (cut.isPresent()) {
                fetchable();
            } else {
                pause();
            }
        });
    }

    private boolean beginCut() {
        replica.lock();
        try {
            boolean begins = replica.stopped() == null && replica.role() == this && !cutting;
            cutting |= begins;
            return begins;
        } finally {
            replica.unlock();
        }
    }

    /** Any thread. */
    String remoteProblem() {
        return remoteRestart.problem();
    }

    /** The truncation needed before anything can be copied, null when none is. */
    private @Nullable FollowerTruncation cutFor(ReplicaData data) {
        if (data.error() == ErrorCode.OFFSET_OUT_OF_RANGE && data.logStartOffset() >= 0) {
            LOG.info(
                    "resetting the log of {} to offset {}, the leader's log start offset",
                    replica.name(),
                    data.logStartOffset());
            return FollowerTruncation.anew(data.logStartOffset(), replica.highWatermark().value());
        }
        if (data.error() != ErrorCode.NONE) {
            return null;
        }
        boolean isEmpty = replica.log().logStartOffset() == replica.log().logEndOffset();
        if (data.divergence().isEmpty()) {
            return isEmpty ? toBeginOf(data) : null;
        }
        if (isEmpty) {
            // Only a restart removes the leader epoch that an empty log remembers. The leader may
            // have other records from the end of that epoch on.
            return FollowerTruncation.anew(
                    Math.min(replica.log().logEndOffset(), data.divergence().get().offset()));
        }
        OffsetAndEpoch leaderEnd = data.divergence().get();
        long offset = truncationPoint(leaderEnd);

        LOG.info(
                "truncating {} from offset {} to {}: on the leader, epoch {} ended at offset {}",
                replica.name(),
                replica.log().logEndOffset(),
                offset,
                leaderEnd.leaderEpoch(),
                leaderEnd.offset());
        return FollowerTruncation.at(offset, replica.highWatermark().value());
    }

    /** Where to truncate a log that differs from the leader's. */
    private long truncationPoint(OffsetAndEpoch leaderEnd) {
        return FollowerRules.truncationPoint(
                leaderEnd,
                replica.log().endOffsetOfEpoch(leaderEnd.leaderEpoch()),
                replica.log().logStartOffset());
    }

    /**
     * Handles a leader's log that starts within a batch, because the first records of that batch
     * were deleted. Batches are copied whole, so this log begins with the whole batch, and takes
     * over the leader's log start as soon as it has the batch.
     */
    private @Nullable FollowerTruncation toBeginOf(ReplicaData data) {
        OptionalLong begin = CopiedRun.beginsBelow(data.records(), replica.log().logEndOffset());
        if (begin.isEmpty()) {
            return null;
        }
        LOG.info(
                "resetting the log of {} to offset {}, the start of the batch that contains the leader's log start offset {}",
                replica.name(),
                begin.getAsLong(),
                data.logStartOffset());
        return FollowerTruncation.toBeginWith(data, begin.getAsLong());
    }

    /**
     * Appends the valid part of the answer, according to {@code run}, and takes over the leader's
     * log start and high watermark.
     */
    private void append(ReplicaData data, CopiedRun run) {
        ByteBuffer good = data.records().duplicate().limit(run.end());
        matchesLeader |=
                data.logStartOffset() >= 0
                        && replica.log().logEndOffset()
                                > Math.max(data.logStartOffset(), replica.log().logStartOffset());
        try {
            replica.log()
                    .rollForHold(Math.min(data.logStartOffset(), replica.log().logEndOffset()));
            if (good.hasRemaining()) {
                appendCopied(good);
            }
            follow(data.logStartOffset(), data.highWatermark());
        } catch (MlogException failure) {
            failed(failure);
            return;
        }
        if (run.isRefused()) {
            LOG.warn("{} rejected records from its leader: {}", replica.name(), run.problem());
            pause();
        }
    }

    private void appendCopied(ByteBuffer batches) {
        try {
            replica.log().appendCopied(batches, replica.nowMs(), replica.mayBuffer());
        } finally {
            replica.flushUnlessSafe();
        }
    }

    /**
     * The log start comes first: records below it may differ from the leader's, and must not be
     * read.
     */
    private void follow(long leadersStart, long leadersHighWatermark) {
        long logEnd = replica.log().logEndOffset();
        if (leadersStart > replica.log().logStartOffset()) {
            advanceLogStart(Math.min(leadersStart, logEnd));
        }
        if (leadersStart > replica.log().durableLogStartOffset()) {
            takenLogStart = Math.min(leadersStart, logEnd);
            replica.saveLogStartSoon();
        }
        replica.highWatermark().raise(Math.min(leadersHighWatermark, logEnd));
        replica.highWatermark().raise(replica.log().logStartOffset());
        boolean reached = leadersHighWatermark >= 0 && leadersHighWatermark <= logEnd;
        replica.publishToConsumers(reached || replica.everTold());
    }

    /** Records above the high watermark are held only if the leader is known to have had them. */
    private void advanceLogStart(long offset) {
        long committed = replica.highWatermark().value();
        if (committed < offset
                && !matchesLeader
                && replica.log().epochForOffset(committed) != leaderEpoch()) {
            replica.log().advanceLogStart(committed);
            replica.log().held().excludeBelow(offset);
        }
        replica.log().advanceLogStart(offset);
    }

    // ---- cutting

    @Override
    public boolean isCutting() {
        return cutting;
    }

    @Override
    public void awaitCut() {
        while (cutting) {
            cutEnded.awaitUninterruptibly();
        }
    }

    /** Truncates the log without the lock, then continues. */
    private void carryOut(FollowerTruncation cut) {
        MlogException failure = null;
        try {
            cut.carryOut(replica);
        } catch (MlogException e) {
            failure = e;
        }
        replica.lock();
        try {
            cutting = false;
            cutEnded.signalAll();
            if (failure == null && cut.rest() != null && replica.stopped() == null) {
                appendRest(cut.rest());
            }
            replica.highWatermark().truncated(replica.log().logEndOffset());
            replica.highWatermark().raise(replica.log().logStartOffset());
            replica.publishToConsumers(replica.everTold());
            if (failure != null) {
                cutFailed(failure);
            }
        } finally {
            replica.unlock();
        }
    }

    /** Still in the leadership of the request: the role has stayed during the truncation. */
    private void appendRest(ReplicaData data) {
        append(
                data,
                CopiedRun.check(
                        data.records(),
                        replica.log().logEndOffset(),
                        replica.log().latestEpoch(),
                        leaderEpoch()));
    }

    /** A damaged log cannot be truncated where the leader's log diverges; it is copied again. */
    private void cutFailed(MlogException failure) {
        if (failure.code() == ErrorCode.CORRUPT_MESSAGE) {
            damaged = true;
            replica.repair().truncationFailed(true);
            beginAnewWhenLeftOut();
        } else {
            failed(failure);
        }
    }

    // ---- failures

    /** A full disk is temporary; a log that is offline stays so. */
    private void failed(MlogException failure) {
        if (replica.log().offlineReason().isPresent()) {
            replica.goneOffline(failure);
        } else {
            LOG.warn("replication of {} is paused: {}", replica.name(), failure.reason());
            pause();
        }
    }

    private void pause() {
        paused = true;
        replica.context().timer().after(PAUSE_MS, () -> replica.locked(this::resume));
    }

    private void resume() {
        paused = false;
        fetchable();
    }
}

package io.mlog.partitions;

import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.FollowerRules;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.records.CopiedRun;
import io.mlog.services.runtime.Retry;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower role of a replica. It returns the next position to fetch, accepts a fetch response
 * only while the response matches that position (R6), and truncates the log where it diverges from
 * the leader's log.
 *
 * <p>Guarded by the partition's lock. The lock is not held during a truncation, which waits for the
 * disk. Until the truncation ends, the role does not change and no other thread writes to the log.
 */
final class FollowerReplica implements Role {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /** How long a follower waits after a fetch response that it could not append. */
    private static final Retry PAUSE = Retry.every(1000);

    private final ReplicaState replica;
    private final FetchTarget partition;
    private final int leader;
    private final FollowerRules rules;
    private final Condition truncationEnded;
    private final RemoteRestart remoteRestart;
    private int partitionEpoch;
    private boolean truncating;
    private boolean paused;

    /**
     * A {@link RemoteRestart} or a truncation is in progress, or waits for its thread. Unlike a
     * pause, no timer ends it.
     */
    private boolean restarting;

    /** Nothing is fetched until the corrupt log is replaced, or a repair was attempted. */
    private boolean corrupt;

    /** Whether this replica is in the ISR, and the ISR would be below the min ISR without it. */
    private boolean neededForMinIsr;

    /** Whether this replica is outside an ISR that is large enough without it. */
    private boolean dispensable;

    /**
     * A log start offset that the leader relies on; nothing is fetched until it is durable (R13).
     */
    private long requiredLogStartOffset;

    /**
     * Whether the leader has confirmed that the logs match at a record that the leader still has.
     * The whole log is then a prefix of the leader's log, also above the high watermark.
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
        this.truncationEnded = replica.newCondition();
        this.leader = view.leader();
        this.remoteRestart = new RemoteRestart(replica, view.leaderEpoch());
        this.rules = new FollowerRules(view.leader(), view.leaderEpoch());
        updateFrom(view);
    }

    private void updateFrom(PartitionView view) {
        int self = replica.context().self().brokerId();
        partitionEpoch = view.partitionEpoch();
        neededForMinIsr = view.isr().contains(self) && !view.canSpare(self);
        dispensable = !view.isr().contains(self) && view.canSpare(self);
    }

    /** Describes the role in log messages. */
    @Override
    public String toString() {
        return "follows broker %d in epoch %d".formatted(leader, leaderEpoch());
    }

    @Override
    public int leaderEpoch() {
        return rules.leaderEpoch();
    }

    @Override
    public int partitionEpoch() {
        return partitionEpoch;
    }

    int leaderId() {
        return rules.leaderId();
    }

    // ---- metadata

    /** Called after the replica has taken this role. Makes the log durable and starts fetching. */
    void begin(PartitionView view) {
        replica.log().formerEndOffset(0); // The leader's log decides which offsets exist.
        replica.flushUnlessDurable();
        if (!replica.tiered().remote().isEmpty() && replica.tiered().policy().isDisabled()) {
            // The leader deletes the remote log based on the start offset that followers report.
            requiredLogStartOffset = replica.log().logStartOffset();
            replica.saveLogStartSoon();
        }
        corrupt =
                replica.log().isCorrupt()
                        && !view.isr().contains(replica.context().self().brokerId());
        rebuildIfOutsideMaximalIsr();
        fetchable();
    }

    /** Applies newer metadata with the same leader epoch. */
    void changed(PartitionView view) {
        updateFrom(view);
        rebuildIfOutsideMaximalIsr();
    }

    /**
     * Rebuilds a corrupt log from the leader once this replica is neither in the ISR nor eligible
     * for election. This happens only before the log has matched the leader's log in this epoch, so
     * the leader has not counted this replica either. The leader cannot count it until the log is
     * complete again, because nothing is fetched during the reset.
     */
    private void rebuildIfOutsideMaximalIsr() {
        if (!corrupt || replica.isInSyncOrEligible() || !replica.repair().needsRebuild()) {
            return;
        }
        corrupt = false;
        replica.repair().truncationFailed(false);
        LOG.warn(
                "the local replica of {} is corrupt: rebuilding it from broker {}",
                replica.name(),
                leaderId());
        FollowerTruncation truncation = FollowerTruncation.anew(replica.tiered().startOffset());
        truncating = true;
        replica.defer(() -> {
            truncate(truncation);
            replica.locked(this::fetchable);
        });
    }

    /** Resumes fetching if the log is repaired, or if a rebuild would not improve it. */
    void repairAttempted() {
        if (corrupt && !replica.repair().isDue() && !replica.repair().needsRebuild()) {
            corrupt = false;
        }
        fetchable();
        rebuildIfOutsideMaximalIsr();
    }

    // ---- fetch requests

    /** Notifies the fetchers that they must read {@link #position} again. */
    void fetchable() {
        replica.defer(() -> replica.context().followers().fetchable(partition));
    }

    /** Called when the flushed offset has advanced. */
    void logFlushed() {
        if (position().isPresent()) {
            fetchable();
        }
    }

    /**
     * The next position to fetch. Empty until the log is as durable as required. Also empty while
     * the disk accepts no writes, unless this replica is needed for the min ISR, because a follower
     * that does not fetch soon leaves the ISR.
     */
    Optional<FetchPosition> position() {
        if (truncating || (replica.disk() != Verdict.SOUND && !neededForMinIsr)) {
            return Optional.empty();
        }
        if (dispensable && replica.repair().isPostponed() && !replica.isInSyncOrEligible()) {
            return Optional.empty(); // In the ISR, this replica would soon be elected again.
        }
        long durableStart = replica.log().lifecycle().durableLogStartOffset();
        if (durableStart < Math.min(requiredLogStartOffset, replica.log().logStartOffset())) {
            return Optional.empty();
        }
        return paused || restarting || corrupt || !replica.isDurable()
                ? Optional.empty()
                : Optional.of(
                        new FetchPosition(
                                rules.leaderId(),
                                rules.leaderEpoch(),
                                replica.log().logEndOffset(),
                                replica.log().latestEpoch(),
                                durableStart));
    }

    // ---- fetch responses

    /** Handles a fetch response; see {@link FetchTarget#received}. Takes the lock. */
    void received(FetchPosition requested, ReplicaData data) {
        CopiedRun run =
                CopiedRun.check(
                        data.records(),
                        requested.fetchOffset(),
                        requested.lastFetchedEpoch(),
                        requested.leaderEpoch());
        FollowerTruncation truncation;
        replica.lock();
        try {
            truncation = isCurrentPosition(requested) ? handleResponse(data, run) : null;
        } finally {
            replica.unlock();
        }
        if (truncation != null) {
            truncate(truncation);
        }
        replica.runDeferred();
    }

    /** Whether {@code requested} is still the current fetch position. */
    private boolean isCurrentPosition(FetchPosition requested) {
        return replica.stopped() == null
                && replica.role() == this
                && !truncating
                && !paused
                && !restarting
                && rules.acceptsResponse(
                        requested.leaderId(),
                        requested.leaderEpoch(),
                        requested.fetchOffset(),
                        requested.lastFetchedEpoch(),
                        replica.log().logEndOffset(),
                        replica.log().latestEpoch());
    }

    /**
     * Appends the response's records, unless the log must be reset or truncated first.
     *
     * @return the truncation that the caller must run; null if none is needed or another thread
     *     runs it
     */
    private @Nullable FollowerTruncation handleResponse(ReplicaData data, CopiedRun run) {
        if (remoteRestart.isNeeded(data)) {
            restarting = true;
            replica.defer(() -> remoteRestart.plan(data, this::restart));
            return null;
        }
        FollowerTruncation truncation = truncationFor(data);
        // Two kinds of truncation stay on the fetcher's thread. One appends the response's records,
        // which are valid only during this call. The other removes nothing, and only the fetcher's
        // own backoff keeps it from being repeated immediately.
        if (truncation != null
                && truncation.rest() == null
                && truncation.offset() < replica.log().logEndOffset()) {
            restarting = true;
            replica.defer(() ->
                    replica.context().followers().truncate(() -> restart(Optional.of(truncation))));
            return null;
        }
        if (truncation != null) {
            truncating = true;
        } else if (data.error() == ErrorCode.NONE) {
            append(data, run);
            remoteRestart.copying();
        }
        return truncation;
    }

    /** Blocks on the disk, without the lock. */
    private void restart(Optional<FollowerTruncation> truncation) {
        if (truncation.isPresent() && beginTruncation()) {
            truncate(truncation.get());
        }
        replica.locked(() -> {
            restarting = false;
            if (truncation.isPresent()) {
                fetchable();
            } else {
                pause();
            }
        });
    }

    private boolean beginTruncation() {
        replica.lock();
        try {
            boolean begins = replica.stopped() == null && replica.role() == this && !truncating;
            truncating |= begins;
            return begins;
        } finally {
            replica.unlock();
        }
    }

    /** Any thread. */
    String remoteProblem() {
        return remoteRestart.problem();
    }

    /** The truncation that is needed before records can be appended; null if none is needed. */
    private @Nullable FollowerTruncation truncationFor(ReplicaData data) {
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
            return isEmpty ? resetToBatchStart(data) : null;
        }
        if (isEmpty) {
            // Only a reset removes the leader epoch that an empty log remembers. The leader may
            // have different records after the end of that epoch.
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
     * were deleted. Batches are replicated whole, so this log begins with the whole batch, and
     * adopts the leader's log start offset as soon as it has the batch.
     */
    private @Nullable FollowerTruncation resetToBatchStart(ReplicaData data) {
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
     * Appends the part of the response that {@code run} found valid, and adopts the leader's log
     * start offset and high watermark.
     */
    private void append(ReplicaData data, CopiedRun run) {
        ByteBuffer validBatches = data.records().duplicate().limit(run.end());
        matchesLeader |=
                data.logStartOffset() >= 0
                        && replica.log().logEndOffset()
                                > Math.max(data.logStartOffset(), replica.log().logStartOffset());
        try {
            replica.log().rollToKeep(Math.min(data.logStartOffset(), replica.log().logEndOffset()));
            if (validBatches.hasRemaining()) {
                appendCopied(validBatches);
            }
            adoptLeaderOffsets(data.logStartOffset(), data.highWatermark());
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
            replica.log().appendAsFollower(batches, replica.nowMs(), replica.mayBuffer());
        } finally {
            replica.flushUnlessDurable();
        }
    }

    /**
     * Advances the log start offset before the high watermark, because records below the leader's
     * log start offset may differ from the leader's and must not be read.
     */
    private void adoptLeaderOffsets(long leaderLogStartOffset, long leaderHighWatermark) {
        long logEndOffset = replica.log().logEndOffset();
        if (leaderLogStartOffset > replica.log().logStartOffset()) {
            advanceLogStart(Math.min(leaderLogStartOffset, logEndOffset));
        }
        if (leaderLogStartOffset > replica.log().lifecycle().durableLogStartOffset()) {
            requiredLogStartOffset = Math.min(leaderLogStartOffset, logEndOffset);
            replica.saveLogStartSoon();
        }
        replica.highWatermark().raise(Math.min(leaderHighWatermark, logEndOffset));
        replica.highWatermark().raise(replica.log().logStartOffset());
        boolean reached = leaderHighWatermark >= 0 && leaderHighWatermark <= logEndOffset;
        replica.publishToConsumers(reached || replica.highWatermarkWasPublished());
    }

    /**
     * Records above the high watermark are kept for undeletion only if the leader is known to have
     * had them.
     */
    private void advanceLogStart(long offset) {
        long committed = replica.highWatermark().value();
        if (committed < offset
                && !matchesLeader
                && replica.log().epochForOffset(committed) != leaderEpoch()) {
            replica.log().advanceLogStart(committed);
            replica.log().kept().excludeBelow(offset);
        }
        replica.log().advanceLogStart(offset);
    }

    // ---- truncation

    @Override
    public boolean isTruncating() {
        return truncating;
    }

    @Override
    public void awaitTruncation() {
        while (truncating) {
            truncationEnded.awaitUninterruptibly();
        }
    }

    /** Truncates the log without the lock, then takes the lock and updates the replica's state. */
    private void truncate(FollowerTruncation truncation) {
        MlogException failure = null;
        try {
            truncation.carryOut(replica);
        } catch (MlogException e) {
            failure = e;
        }
        replica.lock();
        try {
            truncating = false;
            truncationEnded.signalAll();
            if (failure == null && truncation.rest() != null && replica.stopped() == null) {
                appendRest(truncation.rest());
            }
            replica.highWatermark().truncated(replica.log().logEndOffset());
            replica.highWatermark().raise(replica.log().logStartOffset());
            replica.publishToConsumers(replica.highWatermarkWasPublished());
            if (failure != null) {
                handleTruncationFailure(failure);
            }
        } finally {
            replica.unlock();
        }
    }

    /** The leader epoch is still that of the request, because a truncation keeps the role. */
    private void appendRest(ReplicaData data) {
        append(
                data,
                CopiedRun.check(
                        data.records(),
                        replica.log().logEndOffset(),
                        replica.log().latestEpoch(),
                        leaderEpoch()));
    }

    /** A corrupt log that cannot be truncated at the divergence is rebuilt from the leader. */
    private void handleTruncationFailure(MlogException failure) {
        if (failure.code() == ErrorCode.CORRUPT_MESSAGE) {
            corrupt = true;
            replica.repair().truncationFailed(true);
            rebuildIfOutsideMaximalIsr();
        } else {
            failed(failure);
        }
    }

    // ---- failures

    /** Pauses after a temporary failure such as a full disk. An offline log stays offline. */
    private void failed(MlogException failure) {
        if (replica.log().offlineReason().isPresent()) {
            replica.markOffline(failure);
        } else {
            LOG.warn("replication of {} is paused: {}", replica.name(), failure.reason());
            pause();
        }
    }

    private void pause() {
        paused = true;
        replica.context().timer().after(PAUSE.delayMs(1), () -> replica.locked(this::resume));
    }

    private void resume() {
        paused = false;
        fetchable();
    }
}

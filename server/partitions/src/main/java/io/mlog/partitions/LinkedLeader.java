package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.producer.SavedProducer;
import io.mlog.core.replication.FollowerStatus;
import io.mlog.core.replication.LeaderState;
import io.mlog.core.replication.LinkView;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.services.runtime.Retry;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The work that a cluster link gives to one leadership (R15): it appends the source's batches,
 * follows the source's log start offset, and ends the log for a failover. Guarded by the
 * partition's lock.
 */
final class LinkedLeader {
    private static final Retry RETRY = Retry.every(1000);

    private final ReplicaState replica;
    private final PartitionLog log;
    private final LeaderReplica leader;
    private final LeaderState leadership;
    private long sourceStart;

    /** The gap of a failover or restore, here or in the source, until the metadata has it. */
    private @Nullable OffsetGap unrecordedGap;

    /** Whether a metadata change is in progress, or was made less than a retry interval ago. */
    private boolean committing;

    LinkedLeader(ReplicaState replica, LeaderReplica leader, LeaderState leadership) {
        this.replica = replica;
        this.log = replica.log();
        this.leader = leader;
        this.leadership = leadership;
    }

    LinkPosition position() {
        long end = log.logEndOffset();
        return new LinkPosition(
                leader.leaderEpoch(),
                replica.tiered().startOffset(),
                end,
                log.latestEpoch(),
                replica.readableEnd(),
                replica.stableEnd(),
                leadership.enoughReplicas(),
                replica.link() instanceof LinkView.Following,
                hasFailoverGap() && replica.readableEnd() == end && !lacksGap()
                        ? end
                        : LinkPosition.NOT_PROMOTED,
                copiedEnd());
    }

    // ---- copying

    /** See {@link LinkedLog#append}, which has checked the batches. */
    boolean copy(LinkPosition expected, ByteBuffer batches) {
        if (!copies(expected)
                || !leadership.enoughReplicas()
                || expected.logEndOffset() != log.logEndOffset()
                || expected.lastEpoch() != log.latestEpoch()) {
            return false;
        }
        if (batches.hasRemaining()) {
            noteGaps(batches);
            append(batches);
        }
        return true;
    }

    /** See {@link LinkedLog#abortOpenTransactions}. */
    boolean copyAbortMarkers(LinkPosition expected) {
        return copy(
                expected,
                markers(openTransactions(), _ -> false, Math.max(0, expected.lastEpoch())).flip());
    }

    List<SavedProducer> openTransactions() {
        return replica.producers().inTransaction(Integer.MAX_VALUE);
    }

    /** See {@link LinkedLog#sourceStartsAt}. */
    boolean sourceStartsAt(LinkPosition expected, long offset) {
        boolean current = copies(expected);
        if (current && offset > replica.tiered().startOffset()) {
            sourceStart = offset;
            leader.logMoved();
        }
        return current;
    }

    private boolean copies(LinkPosition expected) {
        return replica.link() instanceof LinkView.Following
                && expected.leaderEpoch() == leader.leaderEpoch();
    }

    private void noteGaps(ByteBuffer batches) {
        long from = log.logEndOffset();
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            long end = BatchHeader.lastOffset(batches, at) + 1;
            if (!GapBatch.is(batches, at)) {
                from = end;
            } else if (end - Math.max(from, sourceStart) >= RemoteLog.GAP_OFFSETS) {
                unrecordedGap = new OffsetGap(from, end);
            }
        }
    }

    private void append(ByteBuffer batches) {
        try {
            log.appendAsFollower(batches, replica.nowMs());
        } finally {
            leader.appended();
        }
    }

    // ---- cutover and failover

    /**
     * Aborts the open transactions that began in copied batches. A write can pass Kafka's fence
     * after the last check of a cutover, and no coordinator in this cluster would end it.
     */
    void abortCopiedTransactions(int firstEpoch) {
        // The end is -1 once retention has removed all copied batches.
        long copiedEnd = log.endOffsetOfEpoch(firstEpoch - 1).offset();
        end(each -> each.transaction().orElseThrow().firstOffset() < copiedEnd, _ -> false);
    }

    /** Writes the markers that no coordinator will send, because the topic was deleted. */
    void endKeptTransactions(Undeletion undeletion) {
        end(
                each -> undeletion.commits(replica, each.producerId()).isPresent(),
                each -> undeletion.commits(replica, each.producerId()).orElseThrow());
    }

    private void end(Predicate<SavedProducer> selected, Predicate<SavedProducer> commits) {
        List<SavedProducer> open = openTransactions().stream().filter(selected).toList();
        try {
            if (!open.isEmpty()) {
                append(markers(open, commits, leader.leaderEpoch()).flip());
            }
        } catch (MlogException failure) {
            retry(failure, () -> end(selected, commits));
        }
    }

    /**
     * Aborts the open transactions and appends the gap, unless an earlier leader has done so. The
     * gap keeps the offsets of uncopied records from being used again. Both have this cluster's
     * leader epoch, by which the source later finds the divergence.
     */
    void promote() {
        try {
            if (!hasFailoverGap()) {
                append(closingBatches());
            }
            long end = log.logEndOffset();
            replica.producers().forgetDistant(end);
            unrecordedGap = new OffsetGap(end - RemoteLog.GAP_OFFSETS, end);
            leader.logMoved();
        } catch (MlogException failure) {
            retry(failure, this::promote);
        }
    }

    private void retry(MlogException failure, Runnable step) {
        replica.countRejection(failure.code(), failure.reason());
        if (log.offlineReason().isPresent()) {
            replica.markOffline(failure);
        } else {
            later(step);
        }
    }

    private ByteBuffer closingBatches() {
        List<SavedProducer> open = openTransactions();
        ByteBuffer batches = markers(open, _ -> false, leader.leaderEpoch());
        int at = batches.position();
        long offset = log.logEndOffset() + open.size();
        GapBatch.put(batches, at, offset, (int) RemoteLog.GAP_OFFSETS, leader.leaderEpoch());
        return batches.position(0).limit(at + BatchHeader.SIZE);
    }

    /** The buffer's position is after the markers, where a gap batch has room. */
    private ByteBuffer markers(
            List<SavedProducer> open, Predicate<SavedProducer> commits, int leaderEpoch) {
        ByteBuffer batches =
                ByteBuffer.allocate(open.size() * MarkerBatch.MAX_BYTES + BatchHeader.SIZE);
        long offset = log.logEndOffset();
        for (SavedProducer producer : open) {
            ByteBuffer marker =
                    new MarkerBatch(
                                    producer.producerId(),
                                    producer.epoch(),
                                    commits.test(producer),
                                    Math.max(0, producer.coordinatorEpoch()))
                            .encode(replica.nowMs());
            BatchHeader.assign(marker, marker.position(), offset++, leaderEpoch);
            batches.put(marker);
        }
        return batches;
    }

    /** The epochs of a failover contain only markers and the gap, which is the last batch. */
    private boolean hasFailoverGap() {
        return log.logEndOffset() - copiedEnd() >= RemoteLog.GAP_OFFSETS;
    }

    private long copiedEnd() {
        if (!(replica.link() instanceof LinkView.Promoting promoting)
                || log.latestEpoch() < promoting.firstEpoch()) {
            return log.logEndOffset();
        }
        OffsetAndEpoch copied = log.endOffsetOfEpoch(promoting.firstEpoch() - 1);
        return copied.leaderEpoch() < 0 ? log.firstEpoch().offset() : copied.offset();
    }

    // ---- following the high watermark

    /** The high watermark or a follower may have advanced. Called before consumers see that. */
    void advanced() {
        long highWatermark = replica.highWatermark().value();
        followStart(Math.min(sourceStart, highWatermark));
        OffsetGap gap = unrecordedGap;
        if (gap != null && gap.to() <= highWatermark && lacksGap()) {
            commit(new RemoteChange.Skipped(replica.tiered().id(), leader.leaderEpoch(), gap));
        }
        if (replica.link() instanceof LinkView.Truncating && untruncated().isEmpty()) {
            commit(new RemoteChange.Truncated(replica.tiered().id(), leader.leaderEpoch()));
        }
    }

    /**
     * The followers for which a truncation waits (R16). Records that are copied again keep their
     * epochs, so a replica that missed a reset to offset 0 would later seem to agree.
     */
    List<Integer> untruncated() {
        if (!(replica.link() instanceof LinkView.Truncating wanted)) {
            return List.of();
        }
        return leadership.followers(replica.nowMs()).stream()
                .filter(follower -> follower.fetchOffset() < 0)
                .map(FollowerStatus::brokerId)
                .filter(id -> wanted.offset() == 0 || leadership.view().countsOn(id))
                .toList();
    }

    /** Lag and record counts include a gap until the metadata has it. */
    private boolean lacksGap() {
        OffsetGap gap = unrecordedGap;
        if (gap != null
                && OffsetGap.records(replica.tiered().remote().gaps(), gap.from(), gap.to()) == 0) {
            unrecordedGap = null;
        }
        return unrecordedGap != null;
    }

    private void followStart(long start) {
        TieredLog tiered = replica.tiered();
        RemoteLog remote = tiered.remote();
        long localStart = start;
        if (tiered.isReadable(remote) && start > remote.start()) {
            // The metadata comes first, or the records would be served from the remote store.
            commit(new RemoteChange.Deleted(tiered.id(), leader.leaderEpoch(), start));
            localStart = remote.start();
        }
        if (localStart > log.logStartOffset() && replica.stopped() == null) {
            try {
                log.advanceLogStart(localStart);
                replica.saveLogStartSoon();
                leader.followerFetches().wakeAll();
            } catch (MlogException offline) {
                replica.markOffline(offline);
            }
        }
    }

    /** A change that fails is still due when {@link #advanced} next runs. */
    private void commit(RemoteChange change) {
        if (!committing) {
            committing = true;
            replica.defer(() -> {
                var _ =
                        replica.tiered()
                                .tier()
                                .commit(change)
                                .whenComplete((done, failure) -> later(this::committed));
            });
        }
    }

    private void committed() {
        committing = false;
        leader.logMoved();
    }

    /** Runs {@code step} with the lock, if this leadership lasts until then. Any thread. */
    private void later(Runnable step) {
        Runnable ifLeading =
                () -> {
                    if (replica.stopped() == null && replica.role() == leader) {
                        step.run();
                    }
                };
        replica.context().timer().after(RETRY.delayMs(1), () -> replica.locked(ifLeading));
    }
}

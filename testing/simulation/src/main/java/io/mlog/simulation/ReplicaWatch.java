package io.mlog.simulation;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.partitions.LeaderStatus;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks one broker's replica of one partition after each event. */
final class ReplicaWatch {
    private final SimulatedBroker broker;
    private final int index;
    private final CommittedRecords records;
    private final Counts counts;
    private @Nullable CopiedRecords copied;
    private @Nullable Partition watched;
    private String who = "";
    private long highWatermark;
    private long logEnd;
    private int verified;
    private boolean damaged;
    private boolean empty;

    /** The committed part of a copied gap batch whose end is not committed. */
    private @Nullable OffsetGap partlyCommittedGap;

    ReplicaWatch(SimulatedBroker broker, int index, CommittedRecords records, Counts counts) {
        this.broker = broker;
        this.index = index;
        this.records = records;
        this.counts = counts;
    }

    void link(CopiedRecords linked) {
        copied = linked;
    }

    /**
     * Checks the invariants of this replica alone.
     *
     * @return its state as a leader when it leads and its high watermark has risen
     */
    @Nullable LeaderStatus look() {
        BrokerLife life = broker.life();
        Partition present = life == null ? null : life.partition(index);
        if (present == null) {
            return null;
        }
        if (present != watched) {
            opened(present, broker.running().name());
        }
        broker.mayClose(index);
        boolean wasDamaged = damaged;
        damaged = present.log().isCorrupt();
        if (present.log().logEndOffset() < highWatermark
                && (wasDamaged || broker.isLossy(index, highWatermark))) {
            // A damaged copy was deleted, to be copied again.
            broker.logRebuilt(index);
            opened(present, who);
        }
        boolean wasEmpty = empty;
        empty = present.log().logStartOffset() == present.log().logEndOffset();
        if (wasEmpty && empty && present.log().logEndOffset() < highWatermark) {
            // The leader's log starts within a batch. This log moved back to copy the whole batch,
            // and has no space for it yet. It held no record, so it lost none.
            broker.logRebuilt(index);
            opened(present, who);
        }
        if (present.log().logEndOffset() == requiredEnd()) {
            highWatermark = Math.min(highWatermark, requiredEnd());
        }
        cutOrGrown(present.log().logEndOffset());
        long now = present.highWatermark();
        if (now == highWatermark) {
            return null;
        }
        if (now < highWatermark) {
            throw new Violation(
                    "the high watermark of %s went back from %d to %d"
                            .formatted(who, highWatermark, now));
        }
        Optional<LeaderStatus> leading = present.leading();
        verify(present.log(), highWatermark, now, leading.isPresent());
        highWatermark = now;
        leading.ifPresent(this::checkEnough);
        return leading.orElse(null);
    }

    /** Call after {@link #look} on all replicas, when the committed end is known. */
    void findPartlyCommittedGap() {
        BrokerLife life = broker.life();
        Partition present = life == null ? null : life.partition(index);
        long end = records.end();
        if (copied == null
                || present == null
                || damaged
                || end >= logEnd
                || end < present.log().logStartOffset()) {
            return;
        }
        if (requiredEnd() < end && broker.safeOffset(index) < end) {
            return; // The batches that replace the truncated gap are not durable yet.
        }
        ByteBuffer batch = bytes(present.log().read(end, 1, logEnd, true));
        long base = BatchHeader.baseOffset(batch, 0);
        partlyCommittedGap = GapBatch.is(batch, 0) && base < end ? new OffsetGap(base, end) : null;
    }

    /**
     * The offset below which this replica may not truncate. A truncation removes whole batches, so
     * it can remove the committed part of a gap, which has no records (R15).
     */
    long requiredEnd() {
        OffsetGap gap = partlyCommittedGap;
        return gap != null && gap.to() == records.end() ? gap.from() : records.end();
    }

    /**
     * After a restart a replica may know from a snapshot that a marker is committed, though its
     * high watermark is below that yet.
     */
    void checkStable() {
        BrokerLife life = broker.life();
        Partition present = life == null ? null : life.partition(index);
        if (present == null || copied != null) {
            return;
        }
        long stable = present.lastStableOffset();
        long least = records.transactions().stableOffset(highWatermark);
        if (stable == least) {
            return;
        }
        if (stable < least && damaged && present.log().isProducerStateIncomplete()) {
            return; // A corrupt header can look like an open transaction until the repair.
        }
        long most =
                Math.min(
                        highWatermark,
                        records.transactions().stableOffset(Math.min(logEnd, records.end())));
        if (present.log().logStartOffset() > least) {
            // The remote log ends below the last stable offset, so a transaction that began
            // there is decided, even if this replica has not copied its marker yet.
            most = Math.min(highWatermark, records.transactions().stableOffset(records.end()));
        }
        if (stable < least || stable > most) {
            throw new Violation(
                    "%s has last stable offset %d in %s at high watermark %d; by its log it is %d"
                            .formatted(who, stable, present.name(), highWatermark, least));
        }
    }

    private void opened(Partition opened, String lifeName) {
        watched = opened;
        who = lifeName;
        verified = 0;
        logEnd = opened.log().logEndOffset();
        long promised = broker.safeOffsetOfLastLife(index);
        if (logEnd < promised) {
            throw new Violation(
                    "%s has %d records where its last life had %d on disk"
                            .formatted(who, logEnd, promised));
        }
        highWatermark = opened.highWatermark();
        // An undeleted replica can be opened and commit its last records in one event.
        boolean leads = opened.leading().isPresent();
        verify(opened.log(), opened.log().logStartOffset(), highWatermark, leads);
    }

    private void cutOrGrown(long end) {
        if (end < logEnd) {
            counts.one(Counts.Kind.TRUNCATIONS);
            if (end < highWatermark) {
                throw new Violation(
                        "%s is cut to %d below its high watermark %d"
                                .formatted(who, end, highWatermark));
            }
        }
        logEnd = end;
    }

    private void checkEnough(LeaderStatus leading) {
        if (leading.inSync() < leading.minInSync()) {
            throw new Violation(
                    "%s commits up to %d with %d in sync, it takes %d"
                            .formatted(who, highWatermark, leading.inSync(), leading.minInSync()));
        }
    }

    private void verify(PartitionLog log, long from, long to, boolean leads) {
        if (copied != null) {
            copied.verify(who, log, from, to, leads);
            return;
        }
        if (from <= log.logStartOffset()) {
            verified = records.countBelow(log.logStartOffset());
        }
        long end = records.wholeBatchesBelow(to);
        for (long next = Math.max(from, log.logStartOffset()); next < end; ) {
            ByteBuffer batches;
            try {
                batches = bytes(log.read(next, 1 << 20, to, true));
            } catch (MlogException failure) {
                if (failure.code() != ErrorCode.CORRUPT_MESSAGE || !broker.mayBeCorrupt()) {
                    throw failure;
                }
                next = records.batch(verified++).endOffset();
                continue;
            }
            if (!batches.hasRemaining()) {
                throw new Violation(
                        "%s has nothing at %d, below its high watermark %d"
                                .formatted(who, next, to));
            }
            verified = records.exposed(who, verified, batches, leads);
            next = CommittedRecords.Batch.lastOf(batches).endOffset();
        }
    }

    /** Checks that the replica has all committed batches and no others. */
    void checkWhole() {
        Partition present = watched;
        if (present == null || present.log().logEndOffset() != records.end()) {
            throw new Violation(
                    "%s ends at %d, everything below %d is committed"
                            .formatted(who, logEnd, records.end()));
        }
        verified = 0;
        verify(present.log(), present.log().logStartOffset(), logEnd, false);
    }

    static ByteBuffer bytes(RecordsSlice slice) {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
        try {
            slice.read(0, bytes);
        } catch (IOException failure) {
            throw new Violation("records cannot be read: " + failure, failure);
        } finally {
            slice.release();
        }
        return bytes.flip();
    }

    String who() {
        return who;
    }

    long highWatermark() {
        return highWatermark;
    }
}

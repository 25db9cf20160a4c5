package io.mlog.links.copy;

import io.mlog.core.links.CopyRules;
import io.mlog.core.metadata.image.LinkedTopic.StopCause;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.replication.EpochEnd;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.partitions.LinkPosition;
import io.mlog.partitions.LinkedLog;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.Records;

/**
 * Appends what one response has for one partition, as {@link CopyRules} decides. Adjacent batches
 * are appended together, straight from the receive buffer. The copy ends silently if the local
 * leadership changes. Used once, by the fetcher's thread.
 */
final class BatchCopy {
    private final FetchCursor cursor;
    private final LinkedLog log;
    private final IntFunction<OffsetAndEpoch> epochEnds;
    private final LongPredicate readersArePast;
    private final TopicSettings settings;
    private final boolean mayMissTombstones;
    private boolean current = true;
    private boolean started;

    BatchCopy(
            FetchCursor cursor,
            long lagMs,
            IntFunction<OffsetAndEpoch> epochEnds,
            LongPredicate readersArePast) {
        this.cursor = cursor;
        this.readersArePast = readersArePast;
        this.log = cursor.partition().local().linked();
        this.epochEnds = epochEnds;
        this.settings = cursor.partition().local().settings().topic();
        this.mayMissTombstones =
                settings.compact()
                        && CopyRules.mayMissTombstones(
                                logEnd(),
                                cursor.sourceStart(),
                                lagMs,
                                settings.compaction().deleteRetentionMs());
    }

    /** Appends the whole batches, and advances the buffer's position past them. */
    void append(ByteBuffer records, Room room) throws CopyStopped {
        while (current && isWhole(records, records.position())) {
            if (LegacyBatches.isLegacy(records, records.position())) {
                ByteBuffer converted = LegacyBatches.convert(records, logEnd(), room);
                append(converted, room);
                room.giveBack(converted.capacity());
            } else {
                appendNext(records);
            }
        }
    }

    /** Covers the offsets up to the source's end, at which the source has no records. */
    void skipToEnd() throws CopyStopped {
        followStart(cursor.sourceEnd());
        if (current && logEnd() < cursor.sourceEnd()) {
            fillHole(new OffsetAndEpoch(cursor.sourceEnd(), cursor.sourceEpoch()));
        }
    }

    private void appendNext(ByteBuffer records) throws CopyStopped {
        int at = records.position();
        long base = BatchHeader.baseOffset(records, at);
        followStart(base);
        if (!current) {
            return;
        }
        switch (CopyRules.place(
                logEnd(), base, BatchHeader.lastOffset(records, at), GapBatch.is(records, at))) {
            case ALREADY_COPIED -> records.position(at + BatchHeader.sizeBytes(records, at));
            case AFTER_HOLE ->
                    fillHole(new OffsetAndEpoch(base, BatchHeader.leaderEpoch(records, at)));
            case NEXT -> appendAdjacent(records);
            case OVERLAPS -> throw CopyStopped.diverged(cursor, EpochEnd.NONE);
        }
    }

    /** An overtaken copy keeps its records, so that check precedes the deletion. */
    private void followStart(long firstOffset) throws CopyStopped {
        if (started) {
            return;
        }
        started = true;
        long start = cursor.sourceStart();
        long from = logEnd();
        long to = Math.min(start, firstOffset);
        boolean overtaken = CopyRules.isOvertaken(from, start, firstOffset);
        int open = overtaken ? log.openTransactions() : 0;
        if (overtaken && (open > to - from || !readersArePast.test(start))) {
            throw new CopyStopped(
                    StopCause.OVERTAKEN,
                    from,
                    "the source deleted offsets %d to %d of %s before they were copied"
                            .formatted(from, start - 1, cursor.name()));
        }
        if (start > cursor.position().logStartOffset()) {
            current = log.sourceStartsAt(cursor.position(), start);
        }
        if (overtaken && current) {
            skip(to, open);
            if (current) {
                cursor.partition().skipped(from, to);
            }
        }
    }

    /**
     * The deleted offsets may have had the markers of the open transactions, so the last ones get
     * abort markers. No consumer sees them. A transaction that continues begins again after them.
     */
    private void skip(long to, int openTransactions) {
        long gapEnd = to - openTransactions;
        if (gapEnd > logEnd()) {
            int epoch = Math.max(0, cursor.position().lastEpoch());
            advance(log.appendGap(cursor.position(), gapEnd, epoch), gapEnd, BatchHeader.SIZE);
        }
        if (current && openTransactions > 0) {
            advance(log.abortOpenTransactions(cursor.position()), to, BatchHeader.SIZE);
        }
    }

    private void appendAdjacent(ByteBuffer records) throws CopyStopped {
        int from = records.position();
        int at = from;
        int epoch = cursor.position().lastEpoch();
        long next;
        do {
            long base = BatchHeader.baseOffset(records, at);
            next = BatchHeader.lastOffset(records, at) + 1;
            checkRemoved(BatchHeader.compactedOffsets(records, at));
            epoch = CopyRules.epochOf(BatchHeader.leaderEpoch(records, at), epoch);
            BatchHeader.assign(records, at, base, epoch);
            at += BatchHeader.sizeBytes(records, at);
        } while (isWhole(records, at)
                && !LegacyBatches.isLegacy(records, at)
                && BatchHeader.baseOffset(records, at) == next);
        advance(log.append(cursor.position(), records.slice(from, at - from)), next, at - from);
        records.position(at);
    }

    private void fillHole(OffsetAndEpoch next) throws CopyStopped {
        if (next.offset() > cursor.sourceEnd()) {
            // No checksum covers a base offset, and a gap cannot be undone.
            throw new MlogException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the source returned a batch at offset %d of %s, which ends at %d"
                            .formatted(next.offset(), cursor.name(), cursor.sourceEnd()));
        }
        checkRemoved(next.offset() - logEnd());
        for (CopyRules.Gap gap :
                CopyRules.gaps(cursor.localEnd(), cursor.sourceStart(), next, epochEnds)) {
            advance(
                    current && log.appendGap(cursor.position(), gap.endOffset(), gap.leaderEpoch()),
                    gap.endOffset(),
                    BatchHeader.SIZE);
        }
    }

    /** The gap of a failover or a restore never had records. */
    private void checkRemoved(long offsets) throws CopyStopped {
        if (mayMissTombstones && offsets > 0 && offsets % RemoteLog.GAP_OFFSETS != 0) {
            throw new CopyStopped(
                    StopCause.TOMBSTONES_MISSED,
                    logEnd(),
                    "the copy of %s has lagged for longer than delete.retention.ms=%d, so compaction on the source may have removed tombstones or transaction markers after offset %d"
                            .formatted(
                                    cursor.name(),
                                    settings.compaction().deleteRetentionMs(),
                                    logEnd() - 1));
        }
    }

    private void advance(boolean appended, long expectedEnd, int bytes) {
        Optional<LinkPosition> after =
                log.position()
                        .filter(now ->
                                appended
                                        && now.leaderEpoch() == cursor.position().leaderEpoch()
                                        && now.logEndOffset() == expectedEnd);
        after.ifPresent(position -> cursor.appended(position, bytes));
        current = after.isPresent();
    }

    private long logEnd() {
        return cursor.position().logEndOffset();
    }

    /**
     * Whether a batch of any format lies completely in the buffer. A source cuts off the last one.
     */
    static boolean isWhole(ByteBuffer records, int at) {
        int available = records.limit() - at;
        if (available < Records.HEADER_SIZE_UP_TO_MAGIC) {
            return false;
        }
        int length = BatchHeader.batchLength(records, at);
        int smallest =
                LegacyBatches.isLegacy(records, at)
                        ? LegacyRecord.RECORD_OVERHEAD_V0
                        : BatchHeader.SIZE - BatchHeader.LOG_OVERHEAD;
        if (length < smallest) {
            throw new MlogException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the source's batch at offset %d has the invalid length %d"
                            .formatted(BatchHeader.baseOffset(records, at), length));
        }
        return length <= available - BatchHeader.LOG_OVERHEAD;
    }
}

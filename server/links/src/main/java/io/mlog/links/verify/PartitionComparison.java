package io.mlog.links.verify;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.mlog.links.sync.Leaders;
import io.mlog.links.sync.PartOfRoom;
import io.mlog.links.verify.Cursor.Pass;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * Compares one partition with the source, one fetch at a time. Blocks.
 *
 * @param cutoverOffset empty while the partition follows the source
 * @param returned whether a rollback has begun, so that the source should have the committed
 *     records since the cutover. Otherwise a record after the cutover offset on the source is a
 *     difference.
 */
record PartitionComparison(
        TopicPartition partition,
        Leaders source,
        Leaders local,
        MemoryBudget memory,
        boolean compacts,
        UnmatchedRecords unmatched,
        OptionalLong cutoverOffset,
        boolean returned) {
    private static final long MEMORY_WAIT_MS = 2_000;
    private static final PageComparison NOTHING = new PageComparison(0, 0, Optional.empty());

    /**
     * Compares the next records, and advances the cursor towards {@link Pass#DONE}.
     *
     * @throws MlogException if a cluster cannot be read
     */
    PageComparison next(Cursor cursor) throws BehindException {
        try (WorkMemory pages = new WorkMemory(memory, MEMORY_WAIT_MS)) {
            Room work = new PartOfRoom(pages);
            PageComparison result =
                    switch (cursor.pass) {
                        case COMPARE -> compare(cursor, pages, work);
                        case SOURCE_TAIL, LOCAL_TAIL -> readTail(cursor, pages, work);
                        case SOURCE_AGAIN, LOCAL_AGAIN -> readAgain(cursor, pages, work);
                        case DONE -> NOTHING;
                    };
            if (cursor.pass == Pass.COMPARE
                    && cursor.end != Cursor.UNKNOWN
                    && cursor.offset >= cursor.end) {
                cursor.begin(Pass.SOURCE_TAIL, tailOffset(cursor));
            }
            if (cursor.pass != Pass.COMPARE && unmatched.isEmpty()) {
                cursor.pass = Pass.DONE;
            }
            return result;
        }
    }

    private PageComparison compare(Cursor cursor, Room pages, Room work) throws BehindException {
        // Each local offset is read first, because it can only trail the source's.
        long localEnd =
                returned
                        ? local.lastStableOffset(partition)
                        : cutoverOffset.orElseGet(() -> local.highWatermark(partition));
        if (cursor.end == Cursor.UNKNOWN) {
            long sourceEnd = source.highWatermark(partition);
            if (sourceEnd < localEnd && returned) {
                return new PageComparison(
                        0,
                        0,
                        Optional.of(
                                "the source ends at offset %d, so the rollback has not returned offsets %d to %d"
                                        .formatted(sourceEnd, sourceEnd, localEnd - 1)));
            }
            if (sourceEnd < localEnd) {
                throw new BehindException(
                        "the source ends at offset %d, but this cluster has copied up to %d"
                                .formatted(sourceEnd, localEnd));
            }
            cursor.end = returned ? localEnd : sourceEnd;
        }

        cursor.copied = localEnd >= cursor.end;
        long localStart = local.logStartOffset(partition);
        long sourceStart = source.logStartOffset(partition);
        // After a cutover, this cluster applies its own retention.
        cursor.offset =
                Math.max(
                        cursor.offset,
                        Math.max(
                                sourceStart,
                                cutoverOffset.isPresent() ? Math.min(localStart, localEnd) : 0));
        if (cursor.offset >= localEnd && localEnd < cursor.end && cutoverOffset.isEmpty()) {
            throw new BehindException(
                    "the source ends at offset %d, but this cluster has copied only up to %d"
                            .formatted(cursor.end, localEnd));
        }
        long from = cursor.offset;
        if (from >= cursor.end) {
            return NOTHING;
        }
        boolean counted = from < cursor.counted;
        Page there = fetch(source, from, pages, work);
        long to = Math.min(counted ? cursor.counted : cursor.end, there.endOffset());
        if (returned && !isReturned(from)) {
            to = Math.min(to, cutoverOffset.orElseThrow());
        }
        PageComparison result;
        if (from >= localEnd) {
            result = lateWrite(there);
        } else {
            Page here =
                    from < localStart
                            ? new Page(new PartitionData(), READ_UNCOMMITTED, from, false, work)
                            : fetch(local, from, pages, work);
            to = Math.min(to, Math.min(localEnd, Math.max(localStart, here.endOffset())));
            result = PageComparison.of(there, here, to, compacts, unmatched);
        }
        cursor.offset = to;
        cursor.counted = Math.max(cursor.counted, to);
        return counted ? new PageComparison(0, 0, result.difference()) : result;
    }

    private PageComparison readTail(Cursor cursor, Room pages, Room work) {
        boolean onSource = cursor.pass == Pass.SOURCE_TAIL;
        Leaders cluster = onSource ? source : local;
        cursor.offset = Math.max(cursor.offset, cluster.logStartOffset(partition));
        long end = cluster.lastStableOffset(partition);
        if (cursor.offset < end) {
            Page page = fetch(cluster, cursor.offset, pages, work);
            while (page.nextOffset() != Page.END) {
                unmatched.replaceBy(page.take());
            }
            cursor.offset = page.endOffset();
        }
        if (cursor.offset >= end && onSource) {
            cursor.begin(Pass.LOCAL_TAIL, tailOffset(cursor));
        } else if (cursor.offset >= end) {
            cursor.begin(Pass.SOURCE_AGAIN, 0);
        }
        return NOTHING;
    }

    private long tailOffset(Cursor cursor) {
        return returned ? cursor.end : cutoverOffset.orElse(cursor.end);
    }

    private boolean isReturned(long offset) {
        return returned && offset >= cutoverOffset.orElseThrow();
    }

    private PageComparison readAgain(Cursor cursor, Room pages, Room work) {
        boolean onSource = cursor.pass == Pass.SOURCE_AGAIN;
        long start =
                Math.max(
                        source.logStartOffset(partition),
                        cutoverOffset.isPresent() ? local.logStartOffset(partition) : 0);
        OptionalLong first = unmatched.firstOffset(Math.max(cursor.offset, start), onSource);
        if (first.isEmpty()) {
            cursor.begin(onSource ? Pass.LOCAL_AGAIN : Pass.DONE, 0);
            return NOTHING;
        }
        Page page = fetch(onSource ? source : local, first.getAsLong(), pages, work);
        while (page.nextOffset() != Page.END) {
            Page.Entry record = page.take();
            if (unmatched.contains(record, onSource) && record.outcome() != Page.Outcome.ABORTED) {
                return new PageComparison(
                        0,
                        0,
                        Optional.of(
                                PageComparison.onlyIn(onSource, record.offset())
                                        + ", and compaction does not explain that"));
            }
        }
        cursor.offset = page.endOffset();
        return NOTHING;
    }

    /** A transaction that the fence has rejected still appends a marker. */
    private static PageComparison lateWrite(Page there) {
        while (there.nextOffset() != Page.END) {
            Page.Entry late = there.take();
            if (!late.marker()) {
                return new PageComparison(
                        0,
                        0,
                        Optional.of(
                                "the record at offset %d was written to the source after the cutover, and was not copied"
                                        .formatted(late.offset())));
            }
        }
        return NOTHING;
    }

    private Page fetch(Leaders cluster, long offset, Room pages, Room work) {
        IsolationLevel isolation =
                isReturned(offset) || (compacts && offset < cluster.lastStableOffset(partition))
                        ? READ_COMMITTED
                        : READ_UNCOMMITTED;
        PartitionData fetched = cluster.fetch(partition, offset, isolation, pages);
        Page page = new Page(fetched, isolation, offset, isReturned(offset), work);

        if (page.endOffset() <= offset) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "%s returns no records at offset %d".formatted(cluster, offset));
        }
        return page;
    }

    /** One cluster ends earlier than the other, and may still catch up. */
    static final class BehindException extends Exception {
        private static final long serialVersionUID = 1;

        BehindException(String difference) {
            super(difference);
        }
    }
}

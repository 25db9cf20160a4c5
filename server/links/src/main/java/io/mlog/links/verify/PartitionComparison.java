package io.mlog.links.verify;

import io.mlog.links.sync.Leaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.Room;
import io.mlog.services.MemoryBudget;
import io.mlog.services.WorkMemory;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Compares one partition with the source, one fetch at a time. Blocks.
 *
 * @param cutoverOffset empty while the partition follows the source
 * @param sourceIsRetired whether a record after the cutover offset on the source is a difference
 */
record PartitionComparison(
        TopicPartition partition,
        Leaders source,
        Leaders local,
        MemoryBudget memory,
        boolean compacts,
        OptionalLong cutoverOffset,
        boolean sourceIsRetired) {
    private static final long MEMORY_WAIT_MS = 2_000;
    private static final PageComparison NOTHING = new PageComparison(0, 0, Optional.empty());

    /**
     * Compares the next records, and advances the cursor's offset towards its end.
     *
     * @throws MlogException if a cluster cannot be read
     */
    PageComparison next(Cursor cursor) throws BehindException {
        // Each local offset is read first, because it can only trail the source's.
        long localEnd = cutoverOffset.orElseGet(() -> local.highWatermark(partition));
        if (cursor.end == Cursor.UNKNOWN) {
            long sourceEnd = source.highWatermark(partition);
            if (sourceEnd < localEnd) {
                throw new BehindException(
                        "the source ends at offset %d, but this cluster has copied up to %d"
                                .formatted(sourceEnd, localEnd));
            }
            cursor.end = cutoverOffset.isPresent() && !sourceIsRetired ? localEnd : sourceEnd;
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
        return cursor.offset >= cursor.end ? NOTHING : compare(cursor, localStart, localEnd);
    }

    private PageComparison compare(Cursor cursor, long localStart, long localEnd) {
        try (WorkMemory pages = new WorkMemory(memory, MEMORY_WAIT_MS);
                WorkMemory work = new WorkMemory(memory, MEMORY_WAIT_MS)) {
            long from = cursor.offset;
            Page there = fetch(source, from, pages, work);
            long to = Math.min(cursor.end, there.endOffset());
            PageComparison result;
            if (from >= localEnd) {
                result = lateWrite(there);
            } else {
                Page here =
                        from < localStart
                                ? new Page(ByteBuffer.allocate(0), from, work)
                                : fetch(local, from, pages, work);
                to = Math.min(to, Math.min(localEnd, Math.max(localStart, here.endOffset())));
                result =
                        PageComparison.of(
                                there,
                                here,
                                to,
                                compacts,
                                cutoverOffset.isEmpty() ? localEnd - 1 : Cursor.UNKNOWN);
            }
            cursor.offset = to;
            return result;
        }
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
        Page page = new Page(cluster.batches(partition, offset, pages), offset, work);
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

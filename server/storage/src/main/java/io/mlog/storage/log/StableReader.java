package io.mlog.storage.log;

import io.mlog.records.AbortedTransaction;
import io.mlog.records.LoopBudget;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSlice;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log below its last stable offset, and tells which of the batches were aborted. Any
 * thread.
 *
 * <p>Callers name the offset below which no batch is transactional, {@code noneBelow}: what was
 * written before the first transaction is never searched.
 */
public final class StableReader {
    private final LogState log;
    private final LogReader reader;

    /** Batches, which the receiver releases, and the aborted transactions among them. */
    public record Read(RecordsSlice records, List<AbortedTransaction> aborted) {}

    StableReader(LogState log, LogReader reader) {
        this.log = log;
        this.reader = reader;
    }

    /** Reads the batches as {@link PartitionLog#reader} does. */
    public StableReader within(@Nullable LoopBudget budget) {
        return budget == null ? this : new StableReader(log, reader.within(budget));
    }

    /** As {@link PartitionLog#read}. */
    public Read read(
            long offset,
            int maxBytes,
            long lastStableOffset,
            boolean atLeastOneBatch,
            long noneBelow) {
        while (true) {
            RecordsSlice records = reader.read(offset, maxBytes, lastStableOffset, atLeastOneBatch);
            if (!(records instanceof SegmentSlice slice) || slice.endOffset() <= noneBelow) {
                return new Read(records, List.of());
            }
            Optional<List<AbortedTransaction>> aborted = Optional.empty();
            try {
                aborted = search(slice.segment(), offset, slice.endOffset(), noneBelow);
            } finally {
                if (aborted.isEmpty()) {
                    slice.release();
                }
            }
            if (aborted.isPresent()) {
                return new Read(slice, aborted.get());
            }
        }
    }

    /**
     * Whether the transactions of the segment with {@code offset}, and of the next, are in memory.
     */
    public boolean isAtHand(long offset, long noneBelow) {
        return missing(offset, noneBelow).isEmpty();
    }

    /** Brings them into memory; blocks on the disk. */
    public void load(long offset, long noneBelow) {
        missing(offset, noneBelow).forEach(segment -> search(segment, 0, 0, noneBelow));
    }

    private List<Segment> missing(long offset, long noneBelow) {
        if (noneBelow >= log.endOffset()) {
            return List.of();
        }
        Segment[] list = log.segments().list();
        int at = Math.max(0, LogSegments.floor(list, offset));
        return Arrays.stream(list, at, Math.min(list.length, at + 2))
                .filter(each -> each.end().offset() > noneBelow && !each.transactions().isAtHand())
                .toList();
    }

    private Optional<List<AbortedTransaction>> search(
            Segment segment, long from, long to, long noneBelow) {
        try {
            return new AbortSearch(log, from, to).in(segment, noneBelow);
        } catch (CorruptBatchException e) {
            throw log.health().damaged(e.damage());
        } catch (IOException e) {
            throw reader.unreadable(segment, e);
        }
    }
}

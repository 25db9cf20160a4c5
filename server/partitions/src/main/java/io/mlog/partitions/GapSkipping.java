package io.mlog.partitions;

import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Continues a consumer's read after a result that has only gap batches. A producer's batch without
 * records, which compaction and deduplication leave, counts as a gap here. Some clients advance
 * only to the offsets of records, and would fetch the same gap for ever. Any thread.
 */
final class GapSkipping {
    /** Each read covers a segment or a remote chunk, and gaps rarely fill several in a row. */
    private static final int MOST_READS = 64;

    private static final int HEADERS_PER_READ = 1_000;
    private static final long NO_GAP = -1;

    private GapSkipping() {}

    /** Whether the slice has gap batches and nothing else. */
    static boolean isOnlyGaps(RecordsSlice slice) {
        return gapEnd(slice) != NO_GAP;
    }

    /**
     * The first result that is not only gaps, or else the last gaps.
     *
     * @param gaps the result of {@code wanted}, for which {@link #isOnlyGaps} is true
     */
    static PartitionFetched skip(
            PartitionFetched gaps,
            PartitionFetch wanted,
            FetchCommand command,
            Function<PartitionFetch, PartitionFetched> reader) {
        PartitionFetched last = gaps;
        long end = gapEnd(last.records());
        for (int i = 0; i < MOST_READS && end != NO_GAP && end < limit(last, command); i++) {
            last.records().release();
            last = reader.apply(wanted.from(end));
            end = gapEnd(last.records());
        }
        return end != NO_GAP && command.gaps() == FetchCommand.Gaps.NEVER_ALONE
                ? withoutBatches(last)
                : last;
    }

    /** The offset below which the command may read. */
    static long limit(PartitionFetched fetched, FetchCommand command) {
        return command.isolation() == Isolation.READ_COMMITTED
                ? fetched.lastStableOffset()
                : fetched.highWatermark();
    }

    /** The size alone rules out almost every slice, so that an ordinary fetch reads no header. */
    private static long gapEnd(RecordsSlice slice) {
        int size = slice.sizeBytes();
        if (size == 0 || size % BatchHeader.SIZE != 0) {
            return NO_GAP;
        }
        long end = NO_GAP;
        ByteBuffer headers = ByteBuffer.allocate(BatchHeader.SIZE);
        try {
            for (int done = 0; done < size; done += headers.limit()) {
                if (done == BatchHeader.SIZE) {
                    headers =
                            ByteBuffer.allocate(
                                    Math.min(size, HEADERS_PER_READ * BatchHeader.SIZE));
                }
                slice.read(done, headers.clear().limit(Math.min(headers.capacity(), size - done)));
                for (int at = 0; at < headers.limit(); at += BatchHeader.SIZE) {
                    if (BatchHeader.recordCount(headers, at) > 0
                            || BatchHeader.control(headers, at)) {
                        return NO_GAP;
                    }
                    end = BatchHeader.lastOffset(headers, at) + 1;
                }
            }
        } catch (IOException unreadable) {
            return NO_GAP; // The thread that sends the slice gets the same error, and reports it.
        }
        return end;
    }

    private static PartitionFetched withoutBatches(PartitionFetched fetched) {
        fetched.records().release();
        return PartitionFetched.found(
                fetched.partition(),
                fetched.highWatermark(),
                fetched.lastStableOffset(),
                fetched.logStartOffset(),
                RecordsSlice.EMPTY);
    }
}

package io.mlog.partitions;

import io.mlog.records.AbortedBatches;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.storage.log.StableReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The batches that take offsets and that a reader of committed records never sees: markers, aborted
 * ones, and the empty offsets of duplicates. Any thread; blocks on the disk.
 */
final class HiddenBatches {
    private static final int MOST_SKIPPED = 1_000;

    private HiddenBatches() {}

    /**
     * The offset behind those that follow each other from {@code from} on, or behind the first
     * {@value #MOST_SKIPPED} of them.
     */
    static long skip(ReplicaState replica, long from) throws IOException {
        long offset = from;
        long first = replica.settings().keys().deduplicates() ? 0 : replica.firstTransactional();
        for (int i = 0; i < MOST_SKIPPED && offset >= first; i++) {
            long next = skipOne(replica, offset);
            if (next == offset) {
                break;
            }
            offset = next;
        }
        return offset;
    }

    private static long skipOne(ReplicaState replica, long offset) throws IOException {
        long stable = replica.stableEnd();
        StableReader.Read read =
                offset < stable
                        ? replica.log()
                                .stable()
                                .read(offset, 1, stable, true, replica.firstTransactional())
                        : new StableReader.Read(
                                replica.log().read(offset, 1, replica.readableEnd(), true),
                                List.of());
        try {
            if (read.records().sizeBytes() < BatchHeader.SIZE) {
                return offset;
            }
            ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
            read.records().read(0, header);
            boolean hidden =
                    BatchHeader.control(header, 0)
                            || BatchHeader.recordCount(header, 0) == 0
                            || new AbortedBatches(read.aborted()).contains(header, 0)
                            || (BatchHeader.deduplicated(header, 0)
                                    && !hasRecordFrom(read.records(), offset));
            return hidden ? BatchHeader.lastOffset(header, 0) + 1 : offset;
        } finally {
            read.records().release();
        }
    }

    private static boolean hasRecordFrom(RecordsSlice batch, long offset) throws IOException {
        return TimeLookup.inBatch(batch, 0, batch.sizeBytes(), offset, _ -> true, Room.UNSHARED)
                        .offset()
                >= 0;
    }
}

package io.mlog.partitions;

import io.mlog.records.BatchHeader;
import io.mlog.records.LoopBudget;
import io.mlog.records.RawRecords;
import io.mlog.records.RecordsCheck;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.storage.log.LogReader;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.segment.FoundBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Finds records of one partition by their timestamps: the log finds the batch, this class searches
 * its records. Blocks on the disk unless its room is a {@link LoopBudget}; any thread.
 */
final class TimeLookup {
    static final OffsetFound NOTHING = new OffsetFound(-1, -1, -1);

    private static final int MAX_BYTES = RecordsCheck.MAX_DECOMPRESSED_BYTES;

    private final Room room;
    private final PartitionLog log;
    private final LogReader reader;
    private final long startOffset;
    private final long limitOffset;

    private TimeLookup(PartitionLog log, long startOffset, long limitOffset, Room room) {
        this.startOffset = startOffset;
        this.room = room;
        this.log = log;
        this.reader = log.reader(room instanceof LoopBudget budget ? budget : null);
        this.limitOffset = limitOffset;
    }

    /**
     * Searches below the partition's present high watermark, or its last stable offset.
     *
     * @throws io.mlog.model.MlogException as {@link ReplicaReader#latestOffset}: a replica that
     *     does not lead, or does not know its high watermark, might miss the record
     */
    static TimeLookup onLeader(Partition partition, Isolation isolation, Room room) {
        return new TimeLookup(
                partition.log(),
                partition.tiered().startOffset(),
                partition.reader().latestOffset(isolation),
                room);
    }

    /** The first readable record with a timestamp at or after {@code timestampMs}. */
    OffsetFound atOrAfter(long timestampMs) {
        long from = Math.max(startOffset, log.logStartOffset());
        while (true) {
            Optional<FoundBatch> batch = reader.offsetForTimestamp(timestampMs, from, limitOffset);
            if (batch.isEmpty()) {
                return NOTHING;
            }
            OffsetFound found = firstIn(batch.get(), from, timestampMs);
            if (found.offset() >= 0) {
                return found;
            }
            // The record that made the batch match was deleted: the log starts inside the batch.
            from = batch.get().lastOffset() + 1;
        }
    }

    /** The first readable record with the largest timestamp. */
    OffsetFound maxTimestamp() {
        long start = Math.max(startOffset, log.logStartOffset());
        FoundBatch batch = reader.maxTimestampOffset(start, limitOffset).orElse(null);
        if (batch == null) {
            return NOTHING;
        }
        if (batch.baseOffset() >= start) {
            return firstIn(batch, start, batch.maxTimestampMs());
        }
        OffsetFound here = firstIn(batch, start, largestIn(batch, start));
        FoundBatch later =
                reader.maxTimestampOffset(batch.lastOffset() + 1, limitOffset).orElse(null);
        return later == null || later.maxTimestampMs() <= here.timestampMs()
                ? here
                : firstIn(later, start, later.maxTimestampMs());
    }

    private long largestIn(FoundBatch batch, long fromOffset) {
        long[] largest = {Long.MIN_VALUE};
        walk(
                batch,
                fromOffset,
                recordMs -> {
                    largest[0] = Math.max(largest[0], recordMs);
                    return false;
                });
        return largest[0];
    }

    private OffsetFound firstIn(FoundBatch batch, long fromOffset, long timestampMs) {
        return walk(batch, fromOffset, recordMs -> recordMs >= timestampMs);
    }

    /** The first record of the batch from {@code fromOffset} on whose timestamp is wanted. */
    private OffsetFound walk(FoundBatch batch, long fromOffset, LongPredicate wanted) {
        long from = Math.max(batch.baseOffset(), fromOffset);
        try {
            return reader.readBatch(
                            from,
                            limitOffset,
                            room,
                            bytes ->
                                    firstWanted(
                                            RawRecords.openVerified(bytes, 0, MAX_BYTES, room),
                                            bytes,
                                            from,
                                            wanted))
                    .orElse(NOTHING);
        } finally {
            room.giveBackAll();
        }
    }

    /** The same for the batch at position {@code at} of a slice. */
    static OffsetFound inBatch(
            RecordsSlice slice, int at, int size, long fromOffset, LongPredicate wanted, Room room)
            throws IOException {
        try {
            room.take(size);
            ByteBuffer bytes = ByteBuffer.allocate(size);
            slice.read(at, bytes);
            return firstWanted(
                    RawRecords.open(bytes.flip(), 0, MAX_BYTES, room), bytes, fromOffset, wanted);
        } finally {
            room.giveBackAll();
        }
    }

    /** Closes the records. */
    private static OffsetFound firstWanted(
            RawRecords records, ByteBuffer batch, long fromOffset, LongPredicate wanted) {
        try (records) {
            while (records.next()) {
                if (records.offset() >= fromOffset && wanted.test(records.timestampMs())) {
                    return new OffsetFound(
                            records.offset(),
                            records.timestampMs(),
                            BatchHeader.leaderEpoch(batch, 0));
                }
            }
            return NOTHING;
        }
    }
}

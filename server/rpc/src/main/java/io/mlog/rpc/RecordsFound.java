package io.mlog.rpc;

import io.mlog.inspection.FetchedRecords;
import io.mlog.model.MlogException;
import io.mlog.protocol.FetchedRecord;
import io.mlog.records.AbortedBatches;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.BatchState;
import io.mlog.records.HeaderCount;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of a slice that a request asked for.
 *
 * @param batches uncompressed batches with the first records, for a client that accepts batch
 *     frames
 * @param entries the other records
 * @param count the number of records in both, from the wanted offset on, as many as fit
 * @param sizeBytes their keys, values and headers; a stored batch counts with its framing
 * @param nextOffset the offset for the next request, at least the requested one
 */
public record RecordsFound(
        List<ByteBuffer> batches,
        List<FetchedRecord> entries,
        int count,
        long sizeBytes,
        long nextOffset) {
    /** The heap of a found record beyond its bytes. */
    private static final int RECORD_BYTES = 120;

    /** A response with more than this is encoded outside the heap. */
    private static final int SMALL_BYTES = 8 << 10;

    boolean isLarge() {
        return isLarge(sizeBytes, entries);
    }

    /** Whether a response with these records, which have that size, is large. */
    static boolean isLarge(long sizeBytes, List<FetchedRecord> entries) {
        long bytes = sizeBytes;
        for (int i = 0; i < entries.size() && bytes <= SMALL_BYTES; i++) {
            bytes += (long) RECORD_BYTES * (1 + entries.get(i).headers().size());
        }
        return bytes > SMALL_BYTES;
    }

    /**
     * The limits of a request.
     *
     * @param maxBytes of keys, values and headers; one record is returned however large
     */
    public record Wanted(long offset, int maxCount, int maxBytes) {}

    /** Reads the records. The caller keeps the slice and releases it. */
    public static final class Search {
        private final Gathering gathering;
        private final BatchIterator batches;
        private final AbortedBatches aborted;

        /** Whether the present batch is not processed yet. */
        private boolean pending;

        /**
         * Begins at the start of the slice.
         *
         * @param asBatches whether the client accepts batch frames
         */
        public Search(
                RecordsSlice slice,
                List<AbortedTransaction> aborted,
                Wanted wanted,
                Room room,
                boolean asBatches) {
            this.aborted = new AbortedBatches(aborted);
            gathering = new Gathering(wanted, room, asBatches);
            batches =
                    new BatchIterator(
                            slice,
                            bytes -> {
                                room.take(bytes);
                                return ByteBuffer.allocate(bytes);
                            });
        }

        /**
         * Continues to the end, or returns false before a compressed batch unless {@code
         * decompressing}. Records before damaged bytes are returned; damage is an error only when
         * no record precedes it, so that a reader gets all records up to the damage and none after
         * it.
         *
         * @throws MlogException CORRUPT_MESSAGE when the first batch is damaged
         * @throws IOException when the disk cannot be read
         */
        public boolean goOn(boolean decompressing) throws IOException {
            try {
                while (gathering.wantsMore() && (pending || batches.next())) {
                    if (isHidden()) {
                        gathering.passBatch(batches.buffer(), batches.at());
                        continue;
                    }
                    pending = !decompressing && isCompressed();
                    if (pending) {
                        return false;
                    }
                    gathering.takeBatch(batches.buffer(), batches.at());
                }
            } catch (MlogException damage) {
                if (gathering.count == 0) {
                    throw damage;
                }
            }
            return true;
        }

        /** A damaged header is not believed: that batch is opened, and so refused. */
        private boolean isHidden() {
            ByteBuffer buffer = batches.buffer();
            int at = batches.at();
            return (BatchHeader.control(buffer, at) || aborted.contains(buffer, at))
                    && BatchCheck.whole(buffer, at) instanceof BatchState.Whole;
        }

        private boolean isCompressed() {
            return BatchHeader.codecId(batches.buffer(), batches.at()) != 0;
        }

        public RecordsFound found() {
            return gathering.found();
        }
    }

    /** The records found so far. */
    private static final class Gathering {
        private final Wanted wanted;
        private final Room room;
        private final List<FetchedRecord> entries = new ArrayList<>();
        private final boolean asBatches;
        private final List<ByteBuffer> batches = new ArrayList<>();
        private int count;
        private long headers;
        private long nextOffset;
        private long bytes;
        private boolean full;

        Gathering(Wanted wanted, Room room, boolean asBatches) {
            this.asBatches = asBatches;
            this.room = room;
            this.wanted = wanted;
            this.nextOffset = wanted.offset;
        }

        boolean wantsMore() {
            return !full && count < wanted.maxCount && bytes < wanted.maxBytes;
        }

        /** The entries are of compressed or partly wanted batches. */
        RecordsFound found() {
            if (asBatches && !entries.isEmpty()) {
                RebuiltBatch.of(entries, room)
                        .ifPresent(batch -> {
                            batches.add(batch);
                            entries.clear();
                        });
            }
            return new RecordsFound(batches, entries, count, bytes, nextOffset);
        }

        /** Adds the batch as it is stored, if it is valid and the client wants all its records. */
        private boolean takeStored(ByteBuffer buffer, int at) {
            int records = BatchHeader.recordCount(buffer, at);
            int batchBytes = BatchHeader.sizeBytes(buffer, at);
            if (!asBatches
                    || !entries.isEmpty()
                    || BatchHeader.codecId(buffer, at) != 0
                    || BatchHeader.baseOffset(buffer, at) < wanted.offset
                    || records <= 0
                    || records > wanted.maxCount - count
                    || batchBytes > wanted.maxBytes - bytes) {
                return false;
            }
            long allHeaders;
            try {
                allHeaders = headers + HeaderCount.of(buffer, at);
            } catch (MlogException invalid) {
                return false; // The caller returns the records before the invalid one.
            }
            if (!RebuiltBatch.hasFewHeaders(allHeaders, bytes + batchBytes)) {
                return false;
            }
            batches.add(buffer.slice(at, batchBytes));
            headers = allHeaders;
            count += records;
            bytes += batchBytes;
            return true;
        }

        void takeBatch(ByteBuffer buffer, int at) {
            if (takeStored(buffer, at)) {
                passBatch(buffer, at);
                return;
            }

            try (RecordReader records =
                    RecordReader.open(buffer, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, room)) {
                records.skipTo(wanted.offset);
                while (records.hasNext()) {
                    if (!wantsMore() || !take(records.next())) {
                        return;
                    }
                }
            }
            passBatch(buffer, at);
        }

        void passBatch(ByteBuffer buffer, int at) {
            nextOffset = Math.max(nextOffset, BatchHeader.lastOffset(buffer, at) + 1);
        }

        /** Adds the record, unless it exceeds the limits. */
        private boolean take(LogRecord record) {
            FetchedRecord entry = FetchedRecords.fetched(record);
            long size = FetchedRecords.sizeBytes(entry);
            if (count > 0 && bytes + size > wanted.maxBytes) {
                full = true;
                return false;
            }
            room.take(RECORD_BYTES);
            entries.add(entry);
            count++;
            bytes += size;
            nextOffset = record.offset() + 1;
            return true;
        }
    }
}

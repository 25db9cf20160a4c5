package io.mlog.rpc;

import io.mlog.inspection.FetchedRecords;
import io.mlog.model.MlogException;
import io.mlog.protocol.BatchEncoder;
import io.mlog.protocol.FetchedRecord;
import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Puts records that were extracted from stored batches into a new batch for a batch frame. */
final class RebuiltBatch {
    /** Larger records are streamed as JSON, because a batch is a second copy on the heap. */
    private static final int MAX_BYTES = 8 << 20;

    /** The most bytes that a record or a header needs in a batch, beyond its content. */
    private static final int FRAMING_BYTES = 36;

    private static final int MIN_BYTES_PER_HEADER = 16;
    private static final int FREE_HEADERS = 1000;

    private RebuiltBatch() {}

    /** The batch of one or more records; empty if they must be sent as JSON. */
    static Optional<ByteBuffer> of(List<FetchedRecord> records, Room room) {
        long bytes = 0;
        long headers = 0;
        for (FetchedRecord record : records) {
            bytes += FetchedRecords.sizeBytes(record);
            headers += record.headers().size();
        }
        long batchBytes = BatchHeader.SIZE + bytes + FRAMING_BYTES * (records.size() + headers);
        if (batchBytes > MAX_BYTES || !hasFewHeaders(headers, bytes)) {
            return Optional.empty();
        }
        try {
            room.take(batchBytes);
        } catch (MlogException noMemory) {
            return Optional.empty();
        }
        return BatchEncoder.fetched(records, (int) batchBytes);
    }

    /**
     * A header takes two bytes in a batch, but about 100 on the heap of the client, which may be
     * this broker. Records with many small headers are sent as JSON, whose size shows that cost.
     */
    static boolean hasFewHeaders(long headers, long bytes) {
        return headers <= FREE_HEADERS + bytes / MIN_BYTES_PER_HEADER;
    }
}

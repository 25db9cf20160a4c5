package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the records of record batches to the form that clients receive. No state.
 *
 * @hidden For mlog's own modules.
 */
public final class BatchDecoder {
    private BatchDecoder() {}

    /** Converts a record without copying its key or value, which must be on the heap. */
    public static FetchedRecord view(LogRecord record) {
        return fetched(record, false);
    }

    /**
     * Puts the records of a frame's batches before the entries of its JSON object. As at the
     * broker, an invalid record ends the response, and is an error only if no record precedes it.
     */
    static RpcResponse withRecords(FetchBatch.Response response, ByteBuffer batches) {
        List<FetchedRecord> entries = new ArrayList<>();
        long nextOffset = response.nextOffset();
        try {
            addRecords(batches, entries);
            entries.addAll(response.entries());
        } catch (MlogException invalid) {
            if (entries.isEmpty()) {
                return ErrorResponse.of(invalid);
            }
            nextOffset = entries.getLast().offset() + 1;
        }
        return new FetchBatch.Response(
                entries,
                nextOffset,
                response.highWatermark(),
                response.logStartOffset(),
                response.topicId());
    }

    /**
     * Replaces the acquired offsets of the JSON object by the records of the frame's batches.
     *
     * @throws MlogException CORRUPT_MESSAGE if they differ
     */
    static RpcResponse withRecords(ShareFetch.Response response, ByteBuffer batches) {
        List<FetchedRecord> records = new ArrayList<>();
        addRecords(batches, records);
        Iterator<FetchedRecord> rest = records.iterator();
        List<ShareFetch.Partition> partitions = new ArrayList<>();
        for (ShareFetch.Partition each : response.partitions()) {
            List<ShareFetch.Acquired> acquired = new ArrayList<>(each.records().size());
            for (ShareFetch.Acquired listed : each.records()) {
                FetchedRecord record = rest.hasNext() ? rest.next() : null;
                if (record == null || record.offset() != listed.record().offset()) {
                    throw new MlogException(
                            ErrorCode.CORRUPT_MESSAGE,
                            "the batches of the frame lack the acquired offset "
                                    + listed.record().offset());
                }
                acquired.add(
                        new ShareFetch.Acquired(record, listed.deliveryCount(), listed.omitted()));
            }
            partitions.add(
                    new ShareFetch.Partition(
                            each.topic(),
                            each.partition(),
                            each.topicId(),
                            acquired,
                            each.error()));
        }
        return new ShareFetch.Response(partitions, response.lockDurationMs());
    }

    /**
     * Adds copies of the records, so that an application that keeps one record does not keep its
     * whole frame on the heap.
     *
     * @throws MlogException CORRUPT_MESSAGE, after the records before the invalid one were added
     */
    static void addRecords(ByteBuffer batches, List<FetchedRecord> records) {
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            if (batches.limit() - at >= BatchHeader.SIZE && BatchHeader.codecId(batches, at) != 0) {
                throw new MlogException(
                        ErrorCode.CORRUPT_MESSAGE,
                        "the record batch at byte " + at + " of the frame is compressed");
            }
            try (RecordReader reader = RecordReader.open(batches, at, 0)) {
                while (reader.hasNext()) {
                    records.add(fetched(reader.next(), true));
                }
            }
        }
    }

    private static FetchedRecord fetched(LogRecord record, boolean copies) {
        return new FetchedRecord(
                record.offset(),
                record.timestampMs(),
                bytes(record.key(), copies),
                bytes(record.value(), copies),
                record.headers().isEmpty() ? List.of() : headers(record, copies));
    }

    private static List<RecordHeader> headers(LogRecord record, boolean copies) {
        List<RecordHeader> headers = new ArrayList<>(record.headers().size());
        for (var header : record.headers()) {
            headers.add(new RecordHeader(header.key(), bytes(header.value(), copies)));
        }
        return headers;
    }

    private static @Nullable Bytes bytes(@Nullable ByteBuffer view, boolean copies) {
        if (view == null) {
            return null;
        }
        if (!copies) {
            return Bytes.of(view.array(), view.arrayOffset() + view.position(), view.remaining());
        }
        byte[] copy = new byte[view.remaining()];
        view.get(view.position(), copy);
        return Bytes.of(copy);
    }
}

package io.mlog.inspection;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts stored records to the form that clients receive, and measures them. */
public final class FetchedRecords {

    private FetchedRecords() {}

    /** Converts a record without copying its key or value. */
    public static FetchedRecord fetched(LogRecord record) {
        return new FetchedRecord(
                record.offset(),
                record.timestampMs(),
                bytes(record.key()),
                bytes(record.value()),
                headers(record.headers()));
    }

    private static List<RecordHeader> headers(List<io.mlog.records.RecordHeader> headers) {
        return headers.isEmpty()
                ? List.of()
                : headers.stream()
                        .map(each -> new RecordHeader(each.key(), bytes(each.value())))
                        .toList();
    }

    /** A view without a copy: the pieces that {@link BatchIterator} reads are on the heap. */
    private static @Nullable Bytes bytes(@Nullable ByteBuffer view) {
        return view == null
                ? null
                : Bytes.of(view.array(), view.arrayOffset() + view.position(), view.remaining());
    }

    /** The size of the key, the value and the headers. */
    public static long sizeBytes(FetchedRecord record) {
        long bytes = length(record.key()) + (long) length(record.value());
        for (RecordHeader header : record.headers()) {
            bytes += header.key().length() + (long) length(header.value());
        }
        return bytes;
    }

    static int length(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }
}

package io.mlog.inspection;

import io.mlog.protocol.BatchDecoder;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.records.LogRecord;
import org.jspecify.annotations.Nullable;

/** Converts stored records to the form that clients receive, and measures them. */
public final class FetchedRecords {

    private FetchedRecords() {}

    /** Converts a record without copying its key or value. */
    public static FetchedRecord fetched(LogRecord record) {
        return BatchDecoder.view(record);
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

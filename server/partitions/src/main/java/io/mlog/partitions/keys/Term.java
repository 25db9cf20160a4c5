package io.mlog.partitions.keys;

import io.mlog.model.AppendHeaders;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordHeader;
import java.nio.ByteBuffer;

/**
 * What a search looks for: a key, or the value of the last header {@code mlog.id}.
 *
 * @param bytes from position to limit; they must not change during a search
 */
public record Term(Kind kind, ByteBuffer bytes) {
    public enum Kind {
        KEY,
        ID
    }

    public static Term key(ByteBuffer key) {
        return new Term(Kind.KEY, key);
    }

    public static Term id(ByteBuffer id) {
        return new Term(Kind.ID, id);
    }

    boolean matches(LogRecord record) {
        if (kind == Kind.KEY) {
            return bytes.equals(record.key());
        }
        for (RecordHeader header : record.headers().reversed()) {
            if (header.key().equals(AppendHeaders.ID)) {
                return bytes.equals(header.value());
            }
        }
        return false;
    }
}

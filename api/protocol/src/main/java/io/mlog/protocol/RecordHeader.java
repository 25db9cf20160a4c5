package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A header of a record: {@code {"key":"trace","value":"…base64…"}}. A record may have several
 * headers with one key; their order is kept.
 *
 * @param value null when the header has none
 */
public record RecordHeader(String key, @Default @Nullable Bytes value) {
    public RecordHeader {
        Objects.requireNonNull(key);
    }

    static List<RecordHeader> readList(JsonReader in) throws IOException {
        return in.list(() -> RecordHeaderJson.readRecordHeader(in));
    }

    static void writeList(JsonWriter out, List<RecordHeader> headers) throws IOException {
        if (!headers.isEmpty()) {
            out.field("headers");
            out.list(headers, header -> RecordHeaderJson.writeRecordHeader(out, header));
        }
    }
}

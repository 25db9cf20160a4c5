package io.mlog.rest;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/** The record of a PUT or DELETE for a key. The body of a PUT is its value, whatever its type. */
record KeyBody(Bytes key, List<RecordHeader> headers, boolean deletes) implements BodyFormat {
    @Override
    public long maxObjects(ByteBuffer body) {
        return 1;
    }

    @Override
    public List<PostedRecord> parse(Bytes body) {
        var record = new NewRecord(key, deletes ? null : body, headers);
        return List.of(new PostedRecord(0, 0, OptionalInt.empty(), record));
    }
}

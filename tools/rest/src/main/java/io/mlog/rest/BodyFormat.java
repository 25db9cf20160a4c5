package io.mlog.rest;

import io.mlog.protocol.Bytes;
import java.nio.ByteBuffer;
import java.util.List;

/** A way to write records in a request's body. Used for one request. */
interface BodyFormat {
    /**
     * An upper bound of the records and headers that {@link #parse} creates, found without memory.
     */
    long maxObjects(ByteBuffer body);

    /** Throws a {@link Problem} that names the first invalid record. */
    List<PostedRecord> parse(Bytes body);
}

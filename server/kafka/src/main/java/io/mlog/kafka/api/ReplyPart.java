package io.mlog.kafka.api;

import io.mlog.records.RecordsSlice;
import java.nio.ByteBuffer;

/** A piece of a response frame. */
public sealed interface ReplyPart {
    /** Number of bytes on the wire; more than 0. */
    int sizeBytes();

    /**
     * Bytes in memory.
     *
     * @param bytes from position to limit; a heap buffer that no other code writes to
     */
    record Bytes(ByteBuffer bytes) implements ReplyPart {
        @Override
        public int sizeBytes() {
            return bytes.remaining();
        }
    }

    /** Records in a file. The holder must release the slice once, sent or not. */
    record Records(RecordsSlice slice) implements ReplyPart {
        @Override
        public int sizeBytes() {
            return slice.sizeBytes();
        }
    }
}

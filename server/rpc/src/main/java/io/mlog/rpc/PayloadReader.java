package io.mlog.rpc;

import io.mlog.protocol.BatchFrame;
import io.mlog.protocol.RequestCodec;
import java.nio.ByteBuffer;

/** Decodes requests, through one reused array per thread; the result does not refer to it. */
final class PayloadReader {
    /** Larger requests get a temporary array. */
    private static final int KEEP_BYTES = 1 << 20;

    private static final ThreadLocal<byte[]> MEMORY = ThreadLocal.withInitial(() -> new byte[4096]);

    private PayloadReader() {}

    /** Reads the bytes between position and limit. A record batch stays a view of them. */
    static RequestCodec.Decoded read(ByteBuffer payload) {
        BatchFrame frame = BatchFrame.of(payload);
        ByteBuffer json = frame.json();
        int length = json.remaining();
        byte[] bytes = memory(length);
        json.get(json.position(), bytes, 0, length);
        return RequestCodec.decode(bytes, 0, length, frame.batches());
    }

    private static byte[] memory(int length) {
        byte[] kept = MEMORY.get();
        if (length <= kept.length) {
            return kept;
        }
        byte[] larger =
                new byte[length > KEEP_BYTES ? length : Integer.highestOneBit(length - 1) << 1];
        if (length <= KEEP_BYTES) {
            MEMORY.set(larger);
        }
        return larger;
    }
}

package io.mlog.broker.net;

import io.mlog.protocol.BatchFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Estimates the heap that decoding and appending a JSON request takes, without decoding it. */
final class JsonHeapEstimate {
    /** Requests up to this size are not scanned; ordinary producers send no larger ones. */
    private static final int UNSCANNED_BYTES = 2 << 20;

    private static final int UNSCANNED_FACTOR = 3;

    /** An element of an array becomes a few objects, however short it is. */
    private static final int ELEMENT_BYTES = 80;

    /** Base64 is decoded in pieces and then joined; the copy of the request is gone by then. */
    private static final double BASE64_FACTOR = 1.2;

    /** Text passes through UTF-16 buffers and a string. */
    private static final int TEXT_FACTOR = 5;

    /** A record batch may be copied while its topic is created, or compressed in growing arrays. */
    private static final int BATCH_FACTOR = 3;

    private static final Set<String> BASE64_FIELDS = Set.of("value", "values", "key");
    private static final int LONGEST_BASE64_FIELD = 6;

    private JsonHeapEstimate() {}

    /** For the bytes between position and limit, which stay. */
    static long of(ByteBuffer payload) {
        BatchFrame frame = BatchFrame.of(payload);
        ByteBuffer batches = frame.batches();
        return ofJson(frame.json())
                + (batches == null ? 0 : (long) BATCH_FACTOR * batches.remaining());
    }

    private static long ofJson(ByteBuffer request) {
        if (request.remaining() <= UNSCANNED_BYTES) {
            return (long) UNSCANNED_FACTOR * request.remaining();
        }
        long bytes = request.remaining();
        boolean base64 = false;
        int start = 0;
        int length = 0;
        for (int at = request.position(); at < request.limit(); at++) {
            switch (request.get(at)) {
                case ',' -> bytes += ELEMENT_BYTES;
                case ':' -> base64 = isBase64Field(request, start, length);
                case '"' -> {
                    start = at + 1;
                    at = endOfString(request, start);
                    length = at - start;
                    bytes += (long) (length * (base64 ? BASE64_FACTOR : TEXT_FACTOR));
                }
                default -> {}
            }
        }
        return bytes;
    }

    private static int endOfString(ByteBuffer request, int start) {
        int at = start;
        while (at < request.limit() && request.get(at) != '"') {
            at += request.get(at) == '\\' ? 2 : 1;
        }
        return Math.min(at, request.limit());
    }

    private static boolean isBase64Field(ByteBuffer request, int start, int length) {
        return length <= LONGEST_BASE64_FIELD
                && BASE64_FIELDS.contains(
                        StandardCharsets.US_ASCII.decode(request.slice(start, length)).toString());
    }
}

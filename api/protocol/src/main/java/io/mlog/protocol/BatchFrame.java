package io.mlog.protocol;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a payload that may carry record batches after its JSON object. Only a ProduceBatch
 * request and the responses to FetchBatch and ShareFetch carry them, and only after {@link
 * ClientCodec} has negotiated it. The format is not part of the documented interface.
 *
 * <p>For FetchBatch, the records of the batches precede the entries of the JSON object. For
 * ShareFetch, the JSON object lists the acquired offsets, and the batches have their records in the
 * same order.
 *
 * <pre>
 * byte 0      0x01, which begins no JSON text
 * byte 1..4   size of the batches, big-endian
 * byte 5..    the JSON object
 * then        whole, uncompressed record batches v2
 * </pre>
 *
 * @param json a view of the JSON object
 * @param batches a view of the batches; null if the payload is only JSON
 * @hidden For mlog's own modules.
 */
public record BatchFrame(ByteBuffer json, @Nullable ByteBuffer batches) {
    /** In a request, the client offers batch frames. In a response, the broker confirms them. */
    static final String OFFER_FIELD = "batchFrames";

    /** In a ProduceBatch request, the records get their timestamp from the broker's clock. */
    static final String BROKER_TIME_FIELD = "brokerTime";

    private static final byte MARK = 1;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /**
     * Splits the bytes between position and limit, which stay. If the size of the batches is
     * impossible, they are empty, so that the error response can still carry the request's ID.
     */
    public static BatchFrame of(ByteBuffer payload) {
        int start = payload.position();
        int restBytes = payload.remaining() - HEADER_BYTES;
        if (restBytes < 0 || payload.get(start) != MARK) {
            return new BatchFrame(payload, null);
        }
        int declaredBytes = payload.getInt(start + 1);
        int batchBytes = declaredBytes < 0 || declaredBytes >= restBytes ? 0 : declaredBytes;
        return new BatchFrame(
                payload.slice(start + HEADER_BYTES, restBytes - batchBytes),
                payload.slice(payload.limit() - batchBytes, batchBytes));
    }

    /** Writes a JSON object. */
    interface JsonPart {
        /**
         * Writes the object to the frame's stream.
         *
         * @param otherBytes the size of the rest of the payload
         */
        void write(int otherBytes) throws IOException;
    }

    /** Writes a payload, which is only JSON if there are no batches. They must be on the heap. */
    static void write(JsonPart json, List<ByteBuffer> batches, OutputStream out)
            throws IOException {
        if (batches.isEmpty()) {
            json.write(0);
            return;
        }
        int batchBytes = 0;
        for (ByteBuffer batch : batches) {
            batchBytes += batch.remaining();
        }
        out.write(ByteBuffer.allocate(HEADER_BYTES).put(MARK).putInt(batchBytes).array());
        json.write(HEADER_BYTES + batchBytes);
        for (ByteBuffer batch : batches) {
            out.write(batch.array(), batch.arrayOffset() + batch.position(), batch.remaining());
        }
    }
}

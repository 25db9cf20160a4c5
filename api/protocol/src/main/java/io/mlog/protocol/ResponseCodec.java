package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.mlog.model.MlogException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Converts responses to JSON and back. Stateless and thread-safe.
 *
 * @hidden For mlog's own modules.
 */
public final class ResponseCodec {
    static final String THROTTLE_FIELD = "throttleMs";

    private ResponseCodec() {}

    /**
     * A response with the id of its request; without an id when the server could not read it.
     *
     * @param throttleMs for how long a quota pauses the connection after this response
     */
    public record Decoded(OptionalLong id, RpcResponse response, int throttleMs) {
        /** A response that is not throttled. */
        public Decoded(OptionalLong id, RpcResponse response) {
            this(id, response, 0);
        }
    }

    /**
     * Reads the payload of a frame. Unknown fields are ignored. The result does not refer to the
     * array.
     *
     * @throws MlogException when the payload is not a response that this version knows; the
     *     connection cannot be used any more
     */
    public static Decoded decode(byte[] array, int offset, int length) {
        return decode(array, offset, length, () -> {});
    }

    /** Also runs {@code whenConfirmed} if the response confirms {@link BatchFrame}s. */
    static Decoded decode(byte[] array, int offset, int length, Runnable whenConfirmed) {
        BatchFrame frame = BatchFrame.of(ByteBuffer.wrap(array, offset, length));
        ByteBuffer json = frame.json();
        try (Envelope envelope =
                Envelope.open(array, json.arrayOffset() + json.position(), json.remaining())) {
            if (envelope.problem().isPresent()) {
                throw envelope.problem().get();
            }
            return envelope.read((type, in) -> {
                RpcResponse response = RpcResponse.Reading.read(type, in);
                if (in.batchFrames()) {
                    whenConfirmed.run();
                }
                return new Decoded(
                        envelope.id(), withRecords(response, frame.batches(), in), in.throttleMs());
            });
        }
    }

    private static RpcResponse withRecords(
            RpcResponse response, @Nullable ByteBuffer batches, JsonReader in) {
        if (batches == null) {
            return response;
        }
        if (response instanceof FetchBatch.Response fetched && batches.hasRemaining()) {
            return BatchDecoder.withRecords(fetched, batches);
        }
        if (response instanceof ShareFetch.Response acquired) {
            return BatchDecoder.withRecords(acquired, batches);
        }
        throw in.refuse("the " + response.type() + " has an invalid batch frame");
    }

    /** Reads the whole of {@code payload}. */
    public static Decoded decode(byte[] payload) {
        return decode(payload, 0, payload.length);
    }

    /**
     * Writes the payload of a frame; {@code out} is not closed.
     *
     * @param id of the request; empty when the request had no readable id
     * @throws IOException as {@code out} throws it
     */
    public static void encode(OptionalLong id, RpcResponse response, OutputStream out)
            throws IOException {
        try (JsonGenerator generator = Json.FACTORY.createGenerator(out)) {
            Json.write(generator, id, response);
        }
    }

    /**
     * Writes a broker's payload. The pause of a quota comes last, because it depends on the
     * response.
     *
     * @param batchFrames whether the request has offered {@link BatchFrame}s
     * @param batches on the heap; see {@link BatchFrame}
     * @param throttleMs computes the pause from the size of the response in bytes
     */
    public static void encode(
            OptionalLong id,
            RpcResponse response,
            boolean batchFrames,
            List<ByteBuffer> batches,
            OutputStream out,
            IntUnaryOperator throttleMs)
            throws IOException {
        BatchFrame.write(
                otherBytes -> {
                    Counted counted = new Counted(out);
                    try (JsonGenerator generator = Json.FACTORY.createGenerator(counted)) {
                        JsonWriter fields = Json.begin(generator, id, response);
                        if (batchFrames) {
                            fields.bool(BatchFrame.OFFER_FIELD, true);
                        }
                        generator.flush();
                        int pauseMs =
                                throttleMs.applyAsInt(otherBytes + counted.bytes + "}".length());
                        if (pauseMs > 0) {
                            fields.number(THROTTLE_FIELD, pauseMs);
                        }
                        fields.endObject();
                    }
                },
                batches,
                out);
    }

    private static final class Counted extends FilterOutputStream {
        private int bytes;

        Counted(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int value) throws IOException {
            out.write(value);
            bytes++;
        }

        @Override
        public void write(byte[] array, int offset, int length) throws IOException {
            out.write(array, offset, length);
            bytes += length;
        }
    }
}

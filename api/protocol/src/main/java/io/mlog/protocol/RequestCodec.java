package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Converts requests to JSON and back. Stateless and thread-safe.
 *
 * @hidden For mlog's own modules.
 */
public final class RequestCodec {
    private RequestCodec() {}

    /** The result of reading a payload. */
    public sealed interface Decoded {}

    /**
     * A valid request; its response must have the same {@code id}.
     *
     * @param batchFrames whether the client offers {@link BatchFrame}s
     */
    public record Accepted(long id, RpcRequest<?> request, boolean batchFrames) implements Decoded {
        /** A request in the documented form. */
        public Accepted(long id, RpcRequest<?> request) {
            this(id, request, false);
        }
    }

    /** An invalid request; the connection can still be used. */
    public record Refused(OptionalLong id, ErrorResponse error) implements Decoded {}

    /**
     * Reads the payload of a frame. Unknown fields are ignored.
     *
     * <p>Fastest when {@code id} and {@code type} come first; otherwise the payload is read twice.
     *
     * @return Refused with UNKNOWN_TYPE when the type is unknown, with INVALID_REQUEST (the message
     *     names field or position) when the payload is not such an object
     */
    public static Decoded decode(byte[] array, int offset, int length) {
        BatchFrame frame = BatchFrame.of(ByteBuffer.wrap(array, offset, length));
        ByteBuffer json = frame.json();
        return decode(
                array, json.arrayOffset() + json.position(), json.remaining(), frame.batches());
    }

    /**
     * Reads the parts of a {@link BatchFrame}. The request refers to {@code batches}, but not to
     * the array with the JSON object.
     */
    public static Decoded decode(
            byte[] array, int offset, int length, @Nullable ByteBuffer batches) {
        try (Envelope envelope = Envelope.open(array, offset, length)) {
            if (envelope.problem().isPresent()) {
                return new Refused(envelope.id(), ErrorResponse.of(envelope.problem().get()));
            }
            if (envelope.id().isEmpty()) {
                return new Refused(
                        envelope.id(),
                        ErrorResponse.of(
                                ErrorCode.INVALID_REQUEST,
                                "field 'id' is missing: set it to an integer, which is returned in the response"));
            }
            try {
                return envelope.read((type, in) -> {
                    in.batches(batches);
                    RpcRequest<?> request = RpcRequest.Reading.read(type, in);
                    if (batches != null && !(request instanceof ProduceBatch.Request)) {
                        throw in.refuse("a " + type + " request cannot carry record batches");
                    }
                    return new Accepted(envelope.id().getAsLong(), request, in.batchFrames());
                });
            } catch (MlogException e) {
                return new Refused(envelope.id(), ErrorResponse.of(e));
            }
        }
    }

    /** Reads the whole of {@code payload}. */
    public static Decoded decode(byte[] payload) {
        return decode(payload, 0, payload.length);
    }

    /**
     * Reads a request of this type from an object with its fields. The fields {@code id} and {@code
     * type} are ignored.
     *
     * @throws MlogException INVALID_REQUEST, which names the field or the position
     */
    public static RpcRequest<?> decodeFields(RequestType type, byte[] json) {
        try (Envelope envelope = Envelope.ofFields(type.name(), json)) {
            if (envelope.problem().isPresent()) {
                throw envelope.problem().get();
            }
            return envelope.read(RpcRequest.Reading::read);
        }
    }

    /**
     * Writes the payload of a frame; {@code out} is not closed.
     *
     * @throws IOException as {@code out} throws it
     */
    public static void encode(long id, RpcRequest<?> request, OutputStream out) throws IOException {
        try (JsonGenerator generator = Json.FACTORY.createGenerator(out)) {
            Json.write(generator, OptionalLong.of(id), request);
        }
    }
}

package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;

/** Converts responses to JSON and back. Stateless and thread-safe. */
public final class ResponseCodec {
    private ResponseCodec() {}

    /** A response with the id of its request; without an id when the server could not read it. */
    public record Decoded(OptionalLong id, RpcResponse response) {}

    /**
     * Reads the payload of a frame. Unknown fields are ignored.
     *
     * @throws MlogException when the payload is not a response that this version knows; the
     *     connection cannot be used any more
     */
    public static Decoded decode(byte[] array, int offset, int length) {
        try (Envelope envelope = Envelope.open(array, offset, length)) {
            if (envelope.problem().isPresent()) {
                throw envelope.problem().get();
            }
            return new Decoded(envelope.id(), envelope.read(RpcResponse.Reading::read));
        }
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
}

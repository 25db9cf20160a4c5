package io.mlog.features.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * A request for {@link BrokerClient#send}. Both functions run on the event loop, and get the
 * correlation ID.
 *
 * @param name for error messages
 * @param orderingKey requests with the same key share a connection, so they arrive in order and
 *     their responses wait for each other
 * @param timeoutMs how long the other broker may be silent
 * @param encoder returns the complete frame, with its length
 * @param decoder reads the frame without its length, which is valid only during the call; throws
 *     any unchecked exception if the frame is malformed
 */
public record PeerRequest<R>(
        String name,
        OptionalInt orderingKey,
        long timeoutMs,
        IntFunction<ByteBuffer> encoder,
        BiFunction<Integer, ByteBuffer, R> decoder) {
    /** A request whose response is a copy of the frame on the heap. */
    public static PeerRequest<ByteBuffer> undecoded(
            String name, OptionalInt orderingKey, long timeoutMs, IntFunction<ByteBuffer> encoder) {
        return new PeerRequest<>(
                name,
                orderingKey,
                timeoutMs,
                encoder,
                (_, payload) -> ByteBuffer.allocate(payload.remaining()).put(payload).flip());
    }

    /** The error for this request if it gets no response. */
    public MlogException failure(HostPort address, String reason) {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "%s request to %s failed: %s".formatted(name, address, reason));
    }
}

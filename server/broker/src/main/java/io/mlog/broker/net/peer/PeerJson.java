package io.mlog.broker.net.peer;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.Frame;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** The frames of a JSON request to another broker, and of its response. No state. */
final class PeerJson {
    /** A connection has one request at a time, and is closed if that request times out. */
    private static final long ID = 1;

    private PeerJson() {}

    /** The complete frame, with its length. */
    static ByteBuffer encode(RpcRequest<?> request) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        try {
            RequestCodec.encode(ID, request, payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.allocate(Frame.LENGTH_BYTES + payload.size())
                .putInt(payload.size())
                .put(payload.toByteArray())
                .flip();
    }

    /**
     * Reads the response to {@code request}.
     *
     * @throws MlogException for an error response, with its code
     */
    static <R extends RpcResponse> R decode(
            HostPort address, RpcRequest<R> request, ByteBuffer payload) {
        RpcResponse response =
                ResponseCodec.decode(payload.array(), payload.arrayOffset(), payload.limit())
                        .response();
        if (response instanceof ErrorResponse error) {
            throw new MlogException(error.code(), address + ": " + error.message());
        }
        if (!request.responseType().isInstance(response)) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    address + " answered " + request.type() + " with " + response.type());
        }
        return request.responseType().cast(response);
    }
}

package io.mlog.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.RequestType;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Sender;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The route {@code /api/TYPE}, which passes on the JSON RPC requests that are marked with {@link
 * Sender#CONSOLE}. The body has the request's fields, and the brokers check the user's permissions.
 *
 * <p>The type is in the path, so that a read-only console can reject a change before its body.
 */
final class DeclaredRequests {
    private static final String PREFIX = "/api/";

    private DeclaredRequests() {}

    /** Returns the type that a path names, if it is marked for the console. */
    static Optional<RequestType> at(String path) {
        return path.startsWith(PREFIX)
                ? RequestType.named(path.substring(PREFIX.length()))
                        .filter(type -> type.sender() == Sender.CONSOLE)
                : Optional.empty();
    }

    static Stream<String> paths() {
        return RequestType.all().stream()
                .map(type -> PREFIX + type.name())
                .filter(path -> at(path).isPresent());
    }

    /** A request without fields needs no body. */
    static RpcResponse send(RequestType type, Visit visit, Query query) {
        ByteBuffer body = query.request().body().duplicate();
        byte[] fields = new byte[body.remaining()];
        body.get(fields);
        return visit.admin()
                .call(
                        RequestCodec.decodeFields(
                                type, fields.length == 0 ? "{}".getBytes(UTF_8) : fields));
    }
}

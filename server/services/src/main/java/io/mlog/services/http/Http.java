package io.mlog.services.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The messages between the broker's HTTP pipeline and the handlers of {@link HttpRoutes}. */
public final class Http {
    /** The request headers with which a client makes a change conditional or idempotent. */
    public static final List<String> CONDITION_HEADERS =
            List.of(
                    "if-match",
                    "if-none-match",
                    "if-unmodified-since",
                    "idempotency-key",
                    "x-idempotency-key");

    private Http() {}

    /**
     * A request that the pipeline has admitted.
     *
     * @param method GET also for a HEAD request
     * @param uri without the path prefix of a proxy
     * @param headers {@code content-type}, {@code accept}, {@code last-event-id} and the {@link
     *     #CONDITION_HEADERS}, if present
     * @param body valid only until the handler has returned its response
     */
    public record Request(
            String method,
            RequestUri uri,
            Map<String, String> headers,
            ByteBuffer body,
            HttpSender client) {
        /** The body as text. Invalid UTF-8 is replaced. */
        public String text() {
            return UTF_8.decode(body.duplicate()).toString();
        }
    }

    /** The rest of a response that has no fixed length. */
    public interface BodyStream {
        /**
         * The next bytes, or empty at the end. Called when the previous bytes have been written to
         * the socket.
         */
        CompletableFuture<Optional<ByteBuffer>> next();
    }

    /** A response. If it has a stream, the body is its beginning. */
    public record Response(
            int status,
            String contentType,
            Map<String, String> headers,
            ByteBuffer body,
            Optional<BodyStream> stream) {
        /** A complete response without further headers. */
        public static Response of(int status, String contentType, ByteBuffer body) {
            return new Response(status, contentType, Map.of(), body, Optional.empty());
        }

        /** The same with a body in UTF-8. */
        public static Response of(int status, String contentType, String body) {
            return of(status, contentType, ByteBuffer.wrap(body.getBytes(UTF_8)));
        }

        /** Plain text, to which a line break is added. */
        public static Response text(int status, String text) {
            return of(status, "text/plain; charset=utf-8", text + "\n");
        }

        /** A redirect that the client follows with GET. */
        public static Response redirect(String location) {
            return text(303, "see " + location).with("location", location);
        }

        /** This response as a completed future. */
        public CompletableFuture<Response> now() {
            return CompletableFuture.completedFuture(this);
        }

        /** The same response with one more header. */
        public Response with(String header, String value) {
            Map<String, String> more = new LinkedHashMap<>(headers);
            more.put(header, value);
            return new Response(status, contentType, more, body, stream);
        }
    }
}

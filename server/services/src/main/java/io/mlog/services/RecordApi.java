package io.mlog.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.services.text.JsonText;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The HTTP routes that produce and consume records, which a program around a broker adds to its
 * port. The broker checks TLS, the host name, the origin and the credentials before it calls. Any
 * thread; only {@link #close} blocks.
 */
public interface RecordApi extends AutoCloseable {
    /** The largest body of a request. */
    int MAX_BODY_BYTES = 8 << 20;

    /** The content type of errors (RFC 9457). */
    String PROBLEM_TYPE = "application/problem+json";

    /**
     * A request of an authenticated client.
     *
     * @param uri the percent-encoded path and query
     * @param headers {@code content-type}, {@code accept} and {@code last-event-id}, if present
     * @param body valid only until the future of {@link #call} completes
     */
    record Request(
            String method,
            String uri,
            Map<String, String> headers,
            ByteBuffer body,
            Client client) {}

    /** The sender of a request. */
    interface Client {
        /** Such as {@code User:alice}. */
        String principal();

        /** The IP address. */
        String host();

        /** False if the brokers cannot learn the address, because authentication is off. */
        boolean isKnownByHost();

        /** Completes when the response is complete or the connection is closed. */
        CompletableFuture<Void> finished();

        /** False while the responses that clients have not read use too much memory. */
        boolean hasRoomForRecords();
    }

    /** The rest of a response that has no fixed length. */
    interface BodyStream {
        /**
         * The next bytes, or empty at the end. Called when the previous bytes have been written to
         * the socket.
         */
        CompletableFuture<Optional<ByteBuffer>> next();
    }

    /** A response. If it has a stream, the body is its beginning. */
    record Response(
            int status,
            String contentType,
            Map<String, String> headers,
            ByteBuffer body,
            Optional<BodyStream> stream) {
        /** A complete response without further headers. */
        public static Response of(int status, String contentType, String body) {
            return new Response(
                    status,
                    contentType,
                    Map.of(),
                    ByteBuffer.wrap(body.getBytes(UTF_8)),
                    Optional.empty());
        }

        /** The same response with one more header. */
        public Response with(String header, String value) {
            Map<String, String> more = new LinkedHashMap<>(headers);
            more.put(header, value);
            return new Response(status, contentType, more, body, stream);
        }
    }

    /** The JSON of an error, with further members after the standard ones. */
    static String problem(int status, String detail, Map<String, Object> more) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("status", status);
        members.put("detail", detail);
        members.putAll(more);
        return JsonText.of(members);
    }

    /** Completes normally, also with an error response. */
    CompletableFuture<Response> call(Request request);

    @Override
    void close();
}

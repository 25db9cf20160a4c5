package io.mlog.services.http;

import io.mlog.services.http.Http.Request;
import io.mlog.services.http.Http.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The HTTP routes of a {@link io.mlog.services.Feature}. Before it calls the handler, the broker
 * checks TLS, the origin, the credentials, the host name and the setting {@code http-api}. It also
 * counts the memory of bodies and responses, and disconnects slow clients.
 *
 * @param handler called for each admitted request, so that it can create the handler on first use
 */
public record HttpRoutes(Api api, Supplier<? extends Handler> handler) {
    private static final int DEFAULT_MAX_BODY_BYTES = 2 << 20;

    /** What the broker must know about the routes without their handler. Immutable. */
    public interface Api {
        /** The request type in metrics. */
        String label();

        /** Whether a request with this percent-encoded path belongs to these routes. */
        boolean owns(String method, String path);

        /** Whether a GET of this console path belongs to these routes if it asks for JSON. */
        default boolean ownsJsonAt(String path) {
            return false;
        }

        /** Other methods get status 405. */
        default List<String> methods() {
            return List.of("GET", "HEAD", "POST");
        }

        /** Whether a POST to this percent-encoded path changes nothing. */
        default boolean postOnlyReads(String path) {
            return false;
        }

        /** Larger bodies get status 413. */
        default int maxBodyBytes() {
            return DEFAULT_MAX_BODY_BYTES;
        }

        /** The media types of bodies, in lower case; empty to accept all. */
        default List<String> bodyTypes() {
            return List.of();
        }

        /**
         * The heap that the broker reserves for the handler, as a multiple of the body's size. The
         * default covers a string and the JSON parsed from it.
         */
        default int heapFactor() {
            return 5;
        }

        /** An error in the format that the clients of these routes parse. */
        default Response error(int status, String message) {
            return Response.text(status, message);
        }
    }

    /** Serves the requests. Called on event loops, so it must not block. */
    public interface Handler {
        /**
         * Returns the error for a sender that lacks a permission. The broker has not read the body
         * yet, so the request's body is empty.
         */
        default Optional<Response> authorize(Request request) {
            return Optional.empty();
        }

        /** A retriable failure becomes status 503, and any other failure status 500. */
        CompletableFuture<Response> call(Request request);
    }
}

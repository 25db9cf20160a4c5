package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.services.Caller;
import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
import io.mlog.services.MemoryQueue;
import io.mlog.services.RecordApi;
import io.mlog.services.RecordApi.Response;
import io.mlog.services.RegistryApi;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/**
 * The routes for programs: finds a request's API and calls it. Holds the memory that the
 * connections of a broker share. Knows no sockets; any thread.
 */
final class ProgramSite {
    private static final List<String> REGISTRY_TYPES =
            List.of(
                    RegistryApi.CONTENT_TYPE,
                    "application/vnd.schemaregistry+json",
                    "application/json",
                    "application/octet-stream");

    /** A body on the heap: its characters, the string, and the JSON parsed from it. */
    private static final int REGISTRY_HEAP_FACTOR = 5;

    private final ProgramAccess access;
    private final HostNames hosts;
    private final Supplier<RegistryApi> registry;
    private final Optional<Supplier<RecordApi>> records;
    private final MemoryQueue bodies;
    private final MemoryQueue registryWork;
    private final UnreadResponses unread;

    /**
     * Where a request leads.
     *
     * @param uri percent-encoded, without a proxy's prefix
     */
    record Route(ProgramApi api, String uri) {}

    ProgramSite(
            ProgramAccess access,
            HostNames hosts,
            Supplier<RegistryApi> registry,
            Optional<Supplier<RecordApi>> records,
            MemoryBudget memory) {
        this.access = access;
        this.hosts = hosts;
        this.registry = registry;
        this.records = records;
        this.bodies = new MemoryQueue(memory, MemoryKind.REQUEST_BUFFERS, 50);
        this.registryWork = new MemoryQueue(memory, MemoryKind.WORK, 20);
        this.unread = new UnreadResponses(memory);
    }

    ProgramAccess access() {
        return access;
    }

    MemoryQueue bodies() {
        return bodies;
    }

    UnreadResponses unread() {
        return unread;
    }

    /** Empty for a page. The path is not decoded, because a subject may contain {@code %2F}. */
    Optional<Route> route(HttpRequest request) {
        String method = request.method().name();
        // A client whose base URL ends with a slash sends two.
        String uri = request.uri().startsWith("//") ? request.uri().substring(1) : request.uri();
        int queryStart = uri.indexOf('?');
        String path = queryStart < 0 ? uri : uri.substring(0, queryStart);
        // A proxy that has removed the prefix can leave a path that begins with the same word.
        int start =
                hosts.prefixOf(path)
                        .map(String::length)
                        .filter(length -> isKnown(method, path.substring(length)))
                        .orElse(0);
        return ProgramApi.of(method, path.substring(start))
                .map(api -> new Route(api, uri.substring(start)));
    }

    private static boolean isKnown(String method, String path) {
        return ProgramApi.of(method, path).isPresent() || HttpRoute.of(path).isPresent();
    }

    /** The error for a body that the API cannot read, judged by the headers. */
    static Optional<Response> unsupportedBody(ProgramApi api, HttpRequest request) {
        String encoding = request.headers().get("content-encoding", "identity");
        if (!encoding.equalsIgnoreCase("identity")) {
            return Optional.of(
                    api.error(
                            415,
                            "the Content-Encoding '%s' is not supported: send the body uncompressed"
                                    .formatted(encoding)));
        }
        String type = request.headers().get("content-type", "").split(";", 2)[0].strip();
        boolean hasBody =
                HttpUtil.getContentLength(request, 0L) > 0
                        || HttpUtil.isTransferEncodingChunked(request);
        if (api != ProgramApi.REGISTRY
                || !hasBody
                || type.isEmpty()
                || REGISTRY_TYPES.contains(type.toLowerCase(Locale.ROOT))) {
            return Optional.empty();
        }
        return Optional.of(
                api.error(
                        415,
                        "the Content-Type '%s' is not supported: use %s (with curl, use --json instead of -d)"
                                .formatted(type, String.join(", ", REGISTRY_TYPES))));
    }

    /**
     * An EventSource gives up after any error status, but reconnects when a stream ends. One that
     * is resuming therefore gets a temporary error as the only event of a stream.
     */
    static Response forEventSource(HttpRequest request, Response response) {
        if (response.status() != 503 || !resumesStream(request)) {
            return response;
        }
        // The ID is repeated because some clients forget it after a stream that has none.
        return Response.of(
                200,
                "text/event-stream",
                "retry: 1000\nid: %s\nevent: problem\ndata: %s\n\n"
                        .formatted(
                                request.headers().get("last-event-id"),
                                UTF_8.decode(response.body()).toString().strip()));
    }

    private static boolean resumesStream(HttpRequest request) {
        return request.method().name().equals("GET")
                && request.headers().contains("last-event-id")
                && request.headers()
                        .get("accept", "")
                        .toLowerCase(Locale.ROOT)
                        .contains("text/event-stream");
    }

    CompletableFuture<Response> call(ProgramApi api, RecordApi.Request request, Caller caller) {
        return switch (api) {
            case REGISTRY -> callRegistry(request, caller);
            case RECORDS ->
                    records.isPresent()
                            ? records.get().get().call(request)
                            : CompletableFuture.completedFuture(
                                    api.error(
                                            404,
                                            "an embedded broker does not serve records over HTTP"));
        };
    }

    private CompletableFuture<Response> callRegistry(RecordApi.Request request, Caller caller) {
        int bodyBytes = request.body().remaining();
        if (bodyBytes <= RequestBody.SMALL_BYTES) {
            return callRegistryNow(request, caller);
        }
        MemoryQueue.Lease heap = registryWork.request((long) REGISTRY_HEAP_FACTOR * bodyBytes);
        // An event loop decodes no more than it does for a page.
        Executor decoder =
                bodyBytes > BodyBudget.MAX_BYTES ? ForkJoinPool.commonPool() : Runnable::run;
        return heap.granted()
                .thenComposeAsync(_ -> callRegistryNow(request, caller), decoder)
                .whenComplete((_, _) -> heap.close());
    }

    private CompletableFuture<Response> callRegistryNow(RecordApi.Request request, Caller caller) {
        if (request.client().finished().isDone()) {
            return CompletableFuture.completedFuture(
                    ProgramApi.REGISTRY.error(503, "the client has disconnected"));
        }
        String body;
        try {
            body = text(request.body());
        } catch (CharacterCodingException e) {
            return CompletableFuture.completedFuture(
                    ProgramApi.REGISTRY.error(400, "the request body is not valid UTF-8"));
        }
        return registry.get()
                .call(
                        new RegistryApi.Request(
                                request.method(),
                                request.uri(),
                                body,
                                caller,
                                request.client().host()))
                .thenApply(response ->
                        Response.of(response.status(), RegistryApi.CONTENT_TYPE, response.body()));
    }

    private static String text(ByteBuffer body) throws CharacterCodingException {
        String text = UTF_8.newDecoder().decode(body).toString();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}

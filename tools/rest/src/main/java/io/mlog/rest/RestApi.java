package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.ErrorCode;
import io.mlog.services.MemoryBudget;
import io.mlog.services.Pages;
import io.mlog.services.RecordApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routes the HTTP requests for records. Each request runs on a virtual thread; {@link RestMemory}
 * limits how many run or wait.
 */
public final class RestApi implements RecordApi {
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("mlog-rest").factory());
    private final RestMemory memory;
    private final Clients clients;
    private final EndWatchers watchers;
    private final ProduceRoutes produce;
    private final ConsumeRoutes consume;
    private final MetadataRoutes metadata;

    /** Created on first use. Guarded by this object's monitor. */
    private @Nullable WorkerRoutes workers;

    /** Connects to the brokers when a request needs them. */
    public RestApi(Pages.Network network, MemoryBudget budget) {
        memory = new RestMemory(budget);
        clients = new Clients(network, memory);
        watchers = new EndWatchers(clients, memory, threads);
        produce = new ProduceRoutes(clients, memory);
        consume = new ConsumeRoutes(clients, memory, watchers, threads);
        metadata = new MetadataRoutes(clients, memory);
    }

    @Override
    public CompletableFuture<Response> call(Request request) {
        try {
            return CompletableFuture.supplyAsync(() -> route(request), threads)
                    .exceptionally(failure -> Problem.of(failure).response());
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.completedFuture(
                    Problem.busy("the broker is stopping").response());
        }
    }

    private Response route(Request request) {
        String[] uri = request.uri().split("\\?", 2);
        List<Route> matching =
                Stream.of(Route.values()).filter(route -> route.match(uri[0]).isPresent()).toList();
        for (Route route : matching) {
            if (route.method.equals(request.method())) {
                return serve(
                        route,
                        request,
                        new Query(
                                route,
                                route.match(uri[0]).orElseThrow(),
                                uri.length == 2 ? uri[1] : ""));
            }
        }
        if (matching.isEmpty()) {
            throw new Problem(
                    404,
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "there is no route %s; /v1/openapi.json lists the routes".formatted(uri[0]));
        }
        String methods =
                matching.stream().map(route -> route.method).collect(Collectors.joining(", "));
        return new Problem(
                        405,
                        ErrorCode.INVALID_REQUEST,
                        "%s is not allowed for this path; use %s"
                                .formatted(request.method(), methods))
                .response()
                .with("allow", methods);
    }

    private Response serve(Route route, Request request, Query query) {
        return switch (route) {
            case PRODUCE -> produce.produce(request, query);
            case REST_PROXY -> produce.produceAsRestProxy(request, query);
            case CONSUME -> consume.consume(request, query);
            case VALUE -> consume.value(request, query);
            case COMMIT -> metadata.commit(request, query);
            case RECEIVE -> workers().receive(request, query);
            case ACCEPT, RELEASE, REJECT, RENEW -> workers().acknowledge(route, request, query);
            case TOPICS -> metadata.topics(request);
            case TOPIC -> metadata.topic(request, query);
            case OPENAPI -> Response.of(200, "application/json", openApi());
        };
    }

    private synchronized WorkerRoutes workers() {
        if (workers == null) {
            workers = new WorkerRoutes(clients, memory, watchers, threads);
        }
        return workers;
    }

    static String openApi() {
        try (InputStream in =
                Objects.requireNonNull(RestApi.class.getResourceAsStream("openapi.json"))) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (workers != null) {
                workers.close();
            }
        }
        watchers.close();
        clients.close();
        threads.shutdownNow();
    }
}

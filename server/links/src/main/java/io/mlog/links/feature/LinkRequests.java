package io.mlog.links.feature;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.rpc.LinkService;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Runs the blocking operations on links. A client repeats a request after a lost connection, so a
 * request joins an equal one that is still running. Thread-safe once the operations are added.
 */
final class LinkRequests implements LinkService {
    private final Executor executor;
    private final Map<Class<?>, Function<RpcRequest<?>, RpcResponse>> operations = new HashMap<>();
    private final Map<RpcRequest<?>, CompletableFuture<RpcResponse>> running =
            new ConcurrentHashMap<>();

    /** {@code executor} rejects tasks when it is full. */
    LinkRequests(Executor executor) {
        this.executor = executor;
    }

    <R extends RpcResponse, T extends RpcRequest<R>> void on(
            Class<T> type, Function<T, R> operation) {
        operations.put(type, request -> operation.apply(type.cast(request)));
    }

    @Override
    public <R extends RpcResponse> CompletableFuture<R> serve(RpcRequest<R> request) {
        var operation = Objects.requireNonNull(operations.get(request.getClass()), request.type());
        try {
            CompletableFuture<RpcResponse> response =
                    running.computeIfAbsent(
                            request,
                            _ ->
                                    CompletableFuture.supplyAsync(
                                            () -> operation.apply(request), executor));
            return response.whenComplete((_, _) -> running.remove(request, response))
                    .thenApply(request.responseType()::cast);
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.NOT_READY,
                            "too many requests about links are waiting; retry in a moment"));
        }
    }
}

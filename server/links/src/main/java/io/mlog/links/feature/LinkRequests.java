package io.mlog.links.feature;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.rpc.LinkService;
import io.mlog.services.security.Caller;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Runs the blocking operations on links. A client repeats a request after a lost connection, so a
 * request joins an equal one of the same user that is still running. Thread-safe once the
 * operations are added.
 */
final class LinkRequests implements LinkService {
    private final Executor executor;
    private final Map<Class<?>, BiFunction<RpcRequest<?>, Caller, RpcResponse>> operations =
            new HashMap<>();
    private final Map<Key, CompletableFuture<RpcResponse>> running = new ConcurrentHashMap<>();

    private record Key(RpcRequest<?> request, String principal) {}

    /** {@code executor} rejects tasks when it is full. */
    LinkRequests(Executor executor) {
        this.executor = executor;
    }

    <R extends RpcResponse, T extends RpcRequest<R>> void on(
            Class<T> type, Function<T, R> operation) {
        onBehalf(type, (request, _) -> operation.apply(request));
    }

    /** For an operation that depends on the caller's permissions. */
    <R extends RpcResponse, T extends RpcRequest<R>> void onBehalf(
            Class<T> type, BiFunction<T, Caller, R> operation) {
        operations.put(type, (request, caller) -> operation.apply(type.cast(request), caller));
    }

    @Override
    public <R extends RpcResponse> CompletableFuture<R> serve(
            RpcRequest<R> request, Caller caller) {
        Key key = new Key(request, caller.principal());
        var operation = Objects.requireNonNull(operations.get(request.getClass()), request.type());
        try {
            CompletableFuture<RpcResponse> response =
                    running.computeIfAbsent(
                            key,
                            _ ->
                                    CompletableFuture.supplyAsync(
                                            () -> operation.apply(request, caller), executor));
            return response.whenComplete((_, _) -> running.remove(key, response))
                    .thenApply(request.responseType()::cast);
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.NOT_READY,
                            "too many requests about links are waiting; retry in a moment"));
        }
    }
}

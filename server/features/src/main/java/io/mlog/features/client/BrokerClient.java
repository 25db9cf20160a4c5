package io.mlog.features.client;

import io.mlog.model.HostPort;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Sends Kafka and JSON requests to the brokers of one cluster, over reused connections. A {@link
 * Lane} has no thread before its first request. Any thread; does not block.
 *
 * <p>Every future completes. It fails with REQUEST_TIMED_OUT if the broker is unreachable or silent
 * or the lane is full, and with NOT_READY when this broker stops. A failed request may still take
 * effect.
 *
 * <p>In a lane {@link Lane#withRetries with retries}, a request is sent again at once if its reused
 * connection was broken, and once more if it failed and its {@link Route} now leads to another
 * broker. Retries after a delay are left to the caller.
 */
public interface BrokerClient {
    /** Sends an idempotent JSON request in {@link Lane#QUERIES}. */
    default <R extends RpcResponse> CompletableFuture<R> call(
            HostPort address, RpcRequest<R> request, int timeoutMs) {
        return call(Lane.QUERIES, Route.to(address), request, timeoutMs);
    }

    /**
     * Sends a JSON request. An error response fails the future with its code. The future does not
     * complete on the event loop, so its callbacks may block.
     */
    <R extends RpcResponse> CompletableFuture<R> call(
            Lane lane, Route route, RpcRequest<R> request, int timeoutMs);

    /**
     * Sends a Kafka request. The future completes on the event loop, so its callbacks must not
     * block.
     */
    <R> CompletableFuture<R> send(Lane lane, Route route, PeerRequest<R> request);

    /**
     * Runs a task on the lane's event loop.
     *
     * @throws io.mlog.model.MlogException NOT_READY when this broker stops
     */
    void execute(Lane lane, Runnable task);

    /** Whether the other brokers can tell this client's requests from those of a user. */
    boolean authenticates();
}

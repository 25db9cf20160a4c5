package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.ExplainAccess;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The nodes that were alive a moment ago. A question about partitions goes to all of them, and each
 * answers for those that it leads, which spares looking up thousands of leaders. Blocks; any
 * thread.
 *
 * @hidden For mlog's own modules.
 */
public final class LiveNodes {
    private static final long NODE_MS = 15_000;

    private final ClusterCaller caller;
    private final List<DescribeCluster.Node> nodes;
    private final long limitMs;

    public LiveNodes(ClusterCaller caller) {
        this(caller, Limits.LONGEST.toMillis());
    }

    /** Gives each broker at most {@code limitMs} for a request, including the time to connect. */
    public LiveNodes(ClusterCaller caller, long limitMs) {
        this.limitMs = limitMs;
        this.caller = caller;
        this.nodes = caller.await(caller.call(new DescribeCluster.Request())).nodes();
    }

    /** All nodes of the cluster, those that have failed too. */
    public List<DescribeCluster.Node> members() {
        return nodes;
    }

    public DescribeCluster.Node member(String id) {
        return nodes.stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.INVALID_REQUEST,
                                "no broker has the node ID '%s': use one of %s"
                                        .formatted(
                                                id,
                                                nodes.stream()
                                                        .map(DescribeCluster.Node::id)
                                                        .toList())));
    }

    /**
     * The answers of the nodes that answer.
     *
     * @throws MlogException when none does, with a refusal if there was one
     */
    public <R extends RpcResponse> Map<DescribeCluster.Node, R> ask(RpcRequest<R> request) {
        return collect(node -> send(node, request));
    }

    /** As {@link #ask(RpcRequest)}, for a query of several steps. */
    public <R> Map<DescribeCluster.Node, R> collect(
            Function<DescribeCluster.Node, CompletableFuture<R>> query) {
        Map<DescribeCluster.Node, CompletableFuture<R>> asked = new LinkedHashMap<>();
        nodes.stream()
                .filter(node -> !node.state().equals("failed"))
                .forEach(node -> asked.put(node, query.apply(node)));
        Map<DescribeCluster.Node, R> answers = new LinkedHashMap<>();
        MlogException failure =
                new MlogException(ErrorCode.BROKER_NOT_AVAILABLE, "no broker is online");
        for (var each : asked.entrySet()) {
            try {
                answers.put(each.getKey(), caller.await(each.getValue()));
            } catch (MlogException e) {
                failure = failure.code() == ErrorCode.BROKER_NOT_AVAILABLE ? e : failure;
            }
        }
        if (answers.isEmpty()) {
            throw failure;
        }
        return answers;
    }

    /** Whether the client has a permission. Unlike a denied request, this leaves no audit line. */
    public boolean may(Operation operation, ResourceType type, String name) {
        var request =
                new ExplainAccess.Request(
                        Optional.empty(), List.of(), Optional.empty(), operation, type, name);
        try {
            ExplainAccess.Response decision =
                    caller.await(
                            caller.call(
                                    request, Deadline.in(ClusterQueries.NODE_MS, caller.clock())));
            return decision.allowed() || decision.trial();
        } catch (MlogException _) {
            return false;
        }
    }

    public <R extends RpcResponse> R ask(DescribeCluster.Node node, RpcRequest<R> request) {
        return caller.await(send(node, request));
    }

    public <R extends RpcResponse> CompletableFuture<R> send(
            DescribeCluster.Node node, RpcRequest<R> request) {
        long timeoutMs =
                Math.min(
                        caller.requestDeadline().allowedMs(),
                        node.state().equals("up") ? NODE_MS : ClusterQueries.NODE_MS);
        CompletableFuture<RpcResponse> attempt =
                caller.onLoop(() -> caller.once(node.addr(), request, timeoutMs))
                        .completeOnTimeout(
                                ErrorResponse.of(
                                        ErrorCode.BROKER_NOT_AVAILABLE,
                                        node.id() + " did not respond in time at " + node.addr()),
                                limitMs,
                                TimeUnit.MILLISECONDS);
        return checked(node.id(), node.addr(), request, attempt);
    }

    /** Turns every failure of an attempt into an {@link MlogException}. */
    public static <R extends RpcResponse> CompletableFuture<R> checked(
            String name,
            HostPort address,
            RpcRequest<R> request,
            CompletableFuture<RpcResponse> attempt) {
        return attempt.handle((response, failure) -> {
            if (failure != null) {
                if (MlogException.causeOf(failure) instanceof AttemptFailedException lost
                        && lost.isThrottled()) {
                    throw new MlogException(
                            ErrorCode.BROKER_NOT_AVAILABLE, String.valueOf(lost.getMessage()));
                }
                throw new MlogException(
                        ErrorCode.BROKER_NOT_AVAILABLE,
                        "%s did not respond at %s: %s"
                                .formatted(
                                        name,
                                        address,
                                        MlogException.causeOf(failure).getMessage()));
            }
            if (response instanceof ErrorResponse error) {
                throw new MlogException(error.code(), error.message());
            }
            return request.responseType().cast(response);
        });
    }
}

package io.mlog.client;

import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.List;
import java.util.Optional;

/**
 * Manages the links that copy topics from other clusters. {@link AdminClient#links} returns it.
 * Thread-safe; every method blocks, and throws {@link io.mlog.model.MlogException} on failure.
 */
public final class Links {
    private final ClusterCaller caller;

    Links(ClusterCaller caller) {
        this.caller = caller;
    }

    /** Returns all links, without their topics. */
    public List<DescribeLinks.Link> list() {
        return call(new DescribeLinks.Request(Optional.empty())).links();
    }

    /** Returns one link with its topics, and what prevents a cutover. */
    public DescribeLinks.Link describe(String name) {
        return call(new DescribeLinks.Request(Optional.of(name))).links().get(0);
    }

    /** Every request about links can be repeated. */
    private <R extends RpcResponse> R call(RpcRequest<R> request) {
        return caller.await(caller.any(request, RetryPolicy.ALWAYS, caller.requestDeadline()));
    }
}

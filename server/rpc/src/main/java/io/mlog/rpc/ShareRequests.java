package io.mlog.rpc;

import io.mlog.protocol.DescribeDeliveries;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.RpcRequest;
import io.mlog.services.Services;
import io.mlog.services.ShareService;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests of share groups. Their handlers have no state and are created for each
 * request, so that a broker without share groups never loads them. Any thread.
 */
final class ShareRequests {
    private final Services services;
    private final Executor workers;
    private volatile @Nullable ShareService started;

    ShareRequests(Services services, Executor workers) {
        this.services = services;
        this.workers = workers;
    }

    void addTo(RequestHandlers requests) {
        for (Class<? extends RpcRequest<?>> type :
                List.of(DescribeShareOffsets.Request.class, DescribeDeliveries.Request.class)) {
            requests.on(type, this::serve);
        }
    }

    private void serve(RpcRequest<?> request, Call call) {
        switch (request) {
            case DescribeShareOffsets.Request r -> new ShareGroupHandler(services).offsets(r, call);
            case DescribeDeliveries.Request r ->
                    withShares(call, shares -> new DeliveriesHandler(shares).describe(r, call));
            default -> throw new IllegalStateException("no handler for " + request.type());
        }
    }

    /** Starting the service blocks, so a worker does it. {@code next} runs on the event loop. */
    private void withShares(Call call, Consumer<ShareService> next) {
        ShareService shares = started;
        if (shares != null) {
            next.accept(shares);
            return;
        }
        try {
            workers.execute(() -> start(call, next));
        } catch (RejectedExecutionException full) {
            call.executeAfterPause(() -> withShares(call, next));
        }
    }

    private void start(Call call, Consumer<ShareService> next) {
        try {
            started = services.shares().get();
            call.execute(() -> withShares(call, next));
        } catch (RuntimeException e) {
            call.fail(e);
        }
    }
}

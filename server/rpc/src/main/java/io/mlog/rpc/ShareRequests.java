package io.mlog.rpc;

import io.mlog.protocol.AcceptLoss;
import io.mlog.protocol.DescribeDeliveries;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.protocol.ShareFetch;
import io.mlog.protocol.ShareGroupHeartbeat;
import io.mlog.services.Services;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.shares.ShareService;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests of share groups. Their handlers are created for each request, so that a
 * broker without share groups never loads them. Any thread.
 */
final class ShareRequests {
    private final Services services;
    private final NewShareGroups newGroups;
    private final RpcLimits limits;
    private final Executor workers;
    private final MemoryBudget memory;
    private volatile @Nullable ShareService started;

    ShareRequests(
            Services services,
            NewShareGroups newGroups,
            RpcLimits limits,
            Executor workers,
            MemoryBudget memory) {
        this.services = services;
        this.newGroups = newGroups;
        this.limits = limits;
        this.workers = workers;
        this.memory = memory;
    }

    void addTo(RequestHandlers requests) {
        for (Class<? extends RpcRequest<?>> type :
                List.of(
                        ShareGroupHeartbeat.Request.class,
                        ShareFetch.Request.class,
                        ShareAcknowledge.Request.class,
                        AcceptLoss.Request.class,
                        DescribeShareOffsets.Request.class,
                        DescribeDeliveries.Request.class)) {
            requests.on(type, this::serve);
        }
    }

    private void serve(RpcRequest<?> request, Call call) {
        switch (request) {
            case ShareGroupHeartbeat.Request r ->
                    new ShareGroupHandler(services, newGroups).heartbeat(r, call);
            case ShareFetch.Request r -> withShares(call, shares -> fetch(shares, r, call));
            case ShareAcknowledge.Request r ->
                    withShares(
                            call,
                            shares ->
                                    new ShareAcknowledgeHandler(shares, services.topics())
                                            .acknowledge(r, call));
            case DescribeShareOffsets.Request r ->
                    new ShareGroupHandler(services, newGroups).offsets(r, call);
            case DescribeDeliveries.Request r ->
                    withShares(call, shares -> new DeliveriesHandler(shares).describe(r, call));
            case AcceptLoss.Request r -> withShares(call, shares -> acceptLoss(shares, r, call));
            default -> throw new IllegalStateException("no handler for " + request.type());
        }
    }

    private void fetch(ShareService shares, ShareFetch.Request request, Call call) {
        new ShareFetchCall(
                        new ShareFetchCall.Context(
                                shares, services.topics(), limits, workers, memory),
                        request,
                        call)
                .start();
    }

    private static void acceptLoss(ShareService shares, AcceptLoss.Request request, Call call) {
        call.answerWhenDone(
                call.caller()
                        .audited(
                                "accept loss",
                                "group " + request.group(),
                                shares.acceptLoss(request.group(), request.unreadable())),
                AcceptLoss.Response::new);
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

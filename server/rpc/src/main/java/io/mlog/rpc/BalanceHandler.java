package io.mlog.rpc;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.inspection.Inspections;
import io.mlog.model.ResourceType;
import io.mlog.protocol.DescribeBalance;
import io.mlog.protocol.DescribeDisk;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.StartBalance;
import io.mlog.services.Caller;
import io.mlog.services.Services;
import java.util.Optional;

/** DescribeBalance, StartBalance and DescribeDisk. */
record BalanceHandler(Services services, Inspections inspections) {

    void addTo(RequestHandlers requests) {
        requests.on(DescribeBalance.Request.class, (_, call) -> describe(call))
                .on(StartBalance.Request.class, (_, call) -> start(call))
                .on(
                        DescribeDisk.Request.class,
                        (request, call) ->
                                call.answerWhenDone(inspections.disk(request), disk -> disk));
    }

    private void describe(Call call) {
        if (!redirected(call)) {
            call.answerWhenDone(
                    services.balance().plan(false).thenCompose(inspections::balance), plan -> plan);
        }
    }

    private void start(Call call) {
        if (!redirected(call)) {
            call.answerWhenDone(
                    call.caller()
                            .audited(
                                    "balance",
                                    Caller.resource(
                                            ResourceType.CLUSTER, ResourceType.CLUSTER_NAME),
                                    services.balance().plan(true)),
                    status ->
                            new StartBalance.Response(
                                    status.running().size() + status.planned().size(),
                                    status.remainingBytes()));
        }
    }

    /** Responds with the controller's address, if another broker is known to be the controller. */
    private boolean redirected(Call call) {
        MetadataImage image = services.topics().metadata();
        Optional<ErrorResponse> elsewhere =
                services.broker()
                        .raftLeaderNodeId()
                        .flatMap(image::broker)
                        .filter(controller -> controller.id() != services.broker().brokerId())
                        .flatMap(controller ->
                                new AdvertisedNodes(services.broker(), image, call)
                                        .address(controller.id())
                                        .map(address ->
                                                ErrorResponse.notController(
                                                        "the balancer runs on the controller, which is "
                                                                + controller.nodeId(),
                                                        address)));
        elsewhere.ifPresent(call::answer);
        return elsewhere.isPresent();
    }
}

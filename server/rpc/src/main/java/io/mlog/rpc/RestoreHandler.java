package io.mlog.rpc;

import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AdoptStore;
import io.mlog.protocol.CountServed;
import io.mlog.protocol.ReleaseClaim;
import io.mlog.protocol.RestoreCluster;
import io.mlog.services.Services;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.security.Caller;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** RestoreCluster, ReleaseClaim and CountServed. */
record RestoreHandler(Services services) {

    void addTo(RequestHandlers requests) {
        requests.on(RestoreCluster.Request.class, this::restore)
                .on(ReleaseClaim.Request.class, this::release)
                .on(CountServed.Request.class, (_, call) -> count(call))
                .on(AdoptStore.Request.class, this::adopt);
    }

    private void restore(RestoreCluster.Request request, Call call) {
        if (ControllerRedirect.sent(services, call, "a restore")) {
            return;
        }
        RestoreService.Order order =
                new RestoreService.Order(
                        request.from(),
                        request.backupIndex(),
                        request.takeOver(),
                        request.withoutUsers(),
                        Set.copyOf(request.withoutRecords()));
        call.answerWhenDone(
                request.dryRun() ? services.restore().plan(order) : advance(order, call.caller()),
                RestoreHandler::response);
    }

    /** The requests that only follow the progress are left out of the audit log. */
    private CompletableFuture<RestoreService.Status> advance(
            RestoreService.Order order, Caller caller) {
        boolean changes =
                services.topics()
                        .metadata()
                        .remote()
                        .restore()
                        .map(state -> order.takeOver() && state.finished() && !state.takenOver())
                        .orElse(true);
        CompletableFuture<RestoreService.Status> status = services.restore().advance(order);
        return changes
                ? caller.audited(
                        order.takeOver() ? "restore and take over" : "restore",
                        Caller.resource(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME),
                        status)
                : status;
    }

    private static RestoreCluster.Response response(RestoreService.Status status) {
        return new RestoreCluster.Response(
                status.source(),
                status.backupIndex(),
                status.backupAgeMs(),
                RestoreCluster.Phase.valueOf(status.phase().name()),
                status.partitions(),
                status.completed(),
                status.takenOver(),
                status.topics().stream().map(RestoreHandler::topic).toList(),
                status.warnings(),
                status.unchecked(),
                status.incomplete());
    }

    private static RestoreCluster.Topic topic(RestoreService.Topic topic) {
        return new RestoreCluster.Topic(
                topic.name(),
                topic.partitions(),
                topic.withRecords(),
                topic.bytes(),
                topic.uploadAgeMs(),
                topic.leftOut().stream()
                        .map(each -> new TopicPartition(topic.name(), each))
                        .toList());
    }

    private void release(ReleaseClaim.Request request, Call call) {
        if (!ControllerRedirect.sent(services, call, "the release of a claim")) {
            call.answerWhenDone(
                    call.caller()
                            .audited(
                                    "release a claim",
                                    Caller.resource(
                                            ResourceType.CLUSTER, ResourceType.CLUSTER_NAME),
                                    services.restore().release(request.cluster())),
                    _ -> new ReleaseClaim.Response());
        }
    }

    private void adopt(AdoptStore.Request request, Call call) {
        if (!ControllerRedirect.sent(services, call, "the adoption of a store")) {
            var losses = services.restore().adoptStore(request.dryRun());
            call.answerWhenDone(
                    request.dryRun()
                            ? losses
                            : call.caller()
                                    .audited(
                                            "adopt the remote store",
                                            Caller.resource(
                                                    ResourceType.CLUSTER,
                                                    ResourceType.CLUSTER_NAME),
                                            losses),
                    AdoptStore.Response::new);
        }
    }

    private void count(Call call) {
        RestoreService.Served served = services.restore().served();
        call.answer(new CountServed.Response(served.partitions(), served.problems()));
    }
}

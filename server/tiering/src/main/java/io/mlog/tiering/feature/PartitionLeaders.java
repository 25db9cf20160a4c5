package io.mlog.tiering.feature;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Route;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CountServed;
import io.mlog.protocol.ListOffsets;
import io.mlog.services.remote.RestoreService.Served;
import io.mlog.tiering.restore.RestoreContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Queries the brokers for a restore, this one included. */
record PartitionLeaders(MetadataLog log, BrokerClient client) implements RestoreContext.Leaders {
    private static final int TIMEOUT_MS = 2000;

    @Override
    public Served served() {
        List<CompletableFuture<Served>> asked =
                log.image().brokers().values().stream()
                        .filter(broker -> !broker.fenced())
                        .map(this::servedBy)
                        .toList();
        List<Served> all = asked.stream().map(CompletableFuture::join).toList();
        return new Served(
                all.stream().mapToInt(Served::partitions).sum(),
                all.stream().flatMap(each -> each.problems().stream()).toList());
    }

    private CompletableFuture<Served> servedBy(BrokerImage broker) {
        return client.call(broker.rpcAddress(), new CountServed.Request(), TIMEOUT_MS)
                .thenApply(response -> new Served(response.partitions(), response.problems()))
                .exceptionally(failure ->
                        new Served(
                                0,
                                List.of(
                                        "broker %s does not report its partitions: %s"
                                                .formatted(
                                                        broker.nodeId(),
                                                        MlogException.causeOf(failure)
                                                                .getMessage()))));
    }

    @Override
    public boolean isUnused(TopicImage topic) {
        Route leader = Route.toLeader(log::image, new TopicPartition(topic.name(), 0));
        ListOffsets.Request latest =
                new ListOffsets.Request(topic.name(), 0, new ListOffsets.At.Latest(), false);
        return topic.partitions().size() == 1
                && client.call(leader.address(), latest, TIMEOUT_MS).join().offset().orElse(-1)
                        == 0;
    }
}

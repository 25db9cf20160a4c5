package io.mlog.shares.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.services.groups.GroupService;
import io.mlog.services.runtime.Retry;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the topics of a share group at its coordinator. Any thread; does not block. */
public record ShareGroupTopics(FeatureContext broker, GroupService groups) {
    private static final int TIMEOUT_MS = 5_000;
    private static final Retry RETRY = Retry.every(100);

    /** The topics in which the group has state; none for a group that does not exist. */
    public CompletableFuture<Set<String>> of(String group) {
        MetadataImage image = broker.log().image();
        if (image.topic(InternalTopics.CONSUMER_OFFSETS).isEmpty()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return RETRY.run(
                        broker.timer(),
                        () ->
                                groups.coordinatorOf(group)
                                        .thenCompose(coordinator -> at(coordinator, group)),
                        (_, failure, elapsedMs) ->
                                failure != null
                                        && MlogException.causeOf(failure)
                                                instanceof MlogException error
                                        && error.code().retriable()
                                        && elapsedMs < TIMEOUT_MS)
                .thenApply(topics -> topics.collect(Collectors.toSet()));
    }

    private CompletableFuture<Stream<String>> at(int coordinator, String group) {
        if (coordinator == broker.self().brokerId()) {
            return groups.shareOffsets(group)
                    .thenApply(offsets -> offsets.keySet().stream().map(TopicPartition::topic));
        }
        var partition =
                new TopicPartition(
                        InternalTopics.CONSUMER_OFFSETS, OffsetsTopic.partitionFor(group));
        return broker.client()
                .call(
                        Lane.QUERIES,
                        Route.toLeader(broker.log()::image, partition),
                        new DescribeShareOffsets.Request(group),
                        TIMEOUT_MS)
                .thenApply(response ->
                        response.partitions().stream()
                                .map(DescribeShareOffsets.StartOffset::topic));
    }
}

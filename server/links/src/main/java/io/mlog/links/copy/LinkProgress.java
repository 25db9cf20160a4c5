package io.mlog.links.copy;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Gathers the state of a link's partitions from their leaders. Any thread that may block. */
public final class LinkProgress {
    private static final Lane LANE = Lane.json("link-progress", 8 << 20).withRetries();
    private static final int TIMEOUT_MS = 3_000;

    private final FeatureContext context;
    private final LinkFetchers local;

    public LinkProgress(FeatureContext context, LinkFetchers local) {
        this.context = context;
        this.local = local;
    }

    /**
     * The partitions of all topics of the link. A partition is missing if it has no leader, or if
     * its leader does not respond or has not reached the current leader epoch.
     */
    public Map<TopicPartition, Partition> of(Link link) {
        MetadataImage image = context.log().image();
        List<CompletableFuture<List<Partition>>> remote =
                LinkFetchers.topics(image, link.name()).stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> partition.leader())
                        .distinct()
                        .filter(leader -> leader != context.self().brokerId())
                        .map(image.brokers()::get)
                        .filter(Objects::nonNull)
                        .map(leader -> request(leader, link))
                        .toList();
        List<Partition> reported = new ArrayList<>(local.progress(link.name()).partitions());
        remote.forEach(response -> reported.addAll(response.join()));
        Map<TopicPartition, Partition> current = new HashMap<>();
        for (Partition each : reported) {
            TopicPartition name = new TopicPartition(each.topic(), each.partition());
            if (image.partition(name)
                    .filter(p -> p.leaderEpoch() <= each.leaderEpoch())
                    .isPresent()) {
                current.merge(name, each, (a, b) -> a.leaderEpoch() > b.leaderEpoch() ? a : b);
            }
        }
        return current;
    }

    private CompletableFuture<List<Partition>> request(BrokerImage leader, Link link) {
        return context.client()
                .call(
                        LANE,
                        Route.to(leader.rpcAddress()),
                        new DescribeLinkedPartitions.Request(link.name()),
                        TIMEOUT_MS)
                .thenApply(DescribeLinkedPartitions.Response::partitions)
                .exceptionally(_ -> List.of());
    }
}

package io.mlog.kafka.shares;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.KafkaConnection;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.ErrorCode;
import io.mlog.services.Services;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The leaders that one response names, which saves the client a Metadata request (KIP-951). */
final class CurrentLeaders {
    private static final Leader UNKNOWN = new Leader(-1, -1);

    private final Services services;
    private final KafkaConnection connection;
    private final Map<Integer, BrokerAddresses.Node> named = new TreeMap<>();

    /** A leader; both numbers are -1 if none is named. */
    record Leader(int id, int epoch) {}

    CurrentLeaders(Services services, KafkaConnection connection) {
        this.services = services;
        this.connection = connection;
    }

    /** The leader to name for a partition that has this error. */
    Leader after(short errorCode, ShareRequest.Key key) {
        if (errorCode != ErrorCode.NOT_LEADER.kafkaCode()) {
            return UNKNOWN;
        }
        MetadataImage image = services.topics().metadata();
        Optional<PartitionImage> partition =
                image.topic(TopicIds.of(key.topicId()))
                        .map(topic -> topic.partitions().get(key.partition()))
                        .filter(PartitionImage::hasLeader);
        partition
                .flatMap(known ->
                        new BrokerAddresses(services.broker())
                                .byId(known.leader(), image, connection))
                .ifPresent(node -> named.put(node.id(), node));
        return partition
                .map(known -> new Leader(known.leader(), known.leaderEpoch()))
                .orElse(UNKNOWN);
    }

    /** The addresses of the leaders that were named. */
    Collection<BrokerAddresses.Node> nodes() {
        return named.values();
    }
}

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

    /**
     * The leader to name for a partition that has this error. That is never this broker: Kafka's
     * consumer would keep sending to it, even after its metadata names a newer leader.
     */
    Leader after(short errorCode, ShareRequest.PartitionKey key) {
        if (errorCode != ErrorCode.NOT_LEADER.kafkaCode()) {
            return UNKNOWN;
        }
        MetadataImage image = services.topics().metadata();
        return image.topic(TopicIds.of(key.topicId()))
                .filter(key::isIn)
                .map(topic -> topic.partitions().get(key.partition()))
                .flatMap(partition -> name(partition, image))
                .orElse(UNKNOWN);
    }

    private Optional<Leader> name(PartitionImage partition, MetadataImage image) {
        BrokerAddresses addresses = new BrokerAddresses(services.broker());
        Optional<BrokerAddresses.Node> leader =
                addresses
                        .byId(partition.leader(), image, connection)
                        .filter(node -> !addresses.isSelf(node.id()) && !node.fenced());
        leader.ifPresent(node -> named.put(node.id(), node));
        return leader.map(node -> new Leader(node.id(), partition.leaderEpoch()));
    }

    /** The addresses of the leaders that were named. */
    Collection<BrokerAddresses.Node> nodes() {
        return named.values();
    }
}

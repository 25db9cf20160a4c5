package io.mlog.broker.topics;

import io.mlog.broker.undelete.KeptUpkeep;
import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicChange;
import io.mlog.core.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of the heap that a metadata image costs each broker. A partition with one replica and
 * a name of five characters counts 4,250 bytes. Class histograms of a broker with 10,000 such
 * partitions and compressed object pointers show 4,280 bytes for an empty partition and 4,470 after
 * its first record. The division of that sum and the other constants are not measured.
 *
 * @param topicBytes topics and partitions, which every broker holds
 * @param configBytes configs, ACLs, users, quotas and links, which every broker holds
 * @param replicaBytes the replicas of each broker that has any, each with one segment
 */
public record MetadataFootprint(
        long topicBytes, long configBytes, Map<Integer, Long> replicaBytes) {
    private static final int TOPIC_BYTES = 200;
    private static final int PARTITION_BYTES = 130;
    private static final int REPLICA_BYTES = 4100;

    /** Replication state of a hosted replica, for each other replica of its partition. */
    private static final int PEER_BYTES = 300;

    /** The topic's name is in the paths of a replica's directory and segment, as bytes and text. */
    private static final int NAMES_OF_REPLICA = 4;

    /** A replica with four peers and the longest topic name. */
    static final int LARGE_REPLICA_BYTES = REPLICA_BYTES + 4 * PEER_BYTES + NAMES_OF_REPLICA * 249;

    private static final int CONFIG_BYTES = 120;
    private static final int ACL_BYTES = 400;
    private static final int CREDENTIAL_BYTES = 600;
    private static final int QUOTA_BYTES = 400;
    private static final int LINKED_TOPIC_BYTES = 200;
    private static final int OFFSET_BYTES = 20;

    /** Gives the footprints of images, each at the cost of its difference from the last one. */
    public static FromImage<MetadataFootprint> tracked() {
        return new FromImage<>(MetadataFootprint::of, MetadataFootprint::after);
    }

    static MetadataFootprint of(MetadataImage image) {
        return new MetadataFootprint(0, 0, Map.of()).after(MetadataImage.EMPTY, image);
    }

    private MetadataFootprint after(MetadataImage from, MetadataImage to) {
        long topics = topicBytes;
        long configs = configBytes;
        Map<Integer, Long> replicas = new HashMap<>(replicaBytes);
        for (TopicChange change : TopicChange.between(from, to)) {
            topics += sharedBytes(change.after()) - sharedBytes(change.before());
            configs += topicConfigBytes(change.after()) - topicConfigBytes(change.before());
            change.countPartitions((partition, sign) -> {
                long each = sign * replicaBytes(change.name(), partition.replicas().size());
                partition.replicas().forEach(broker -> replicas.merge(broker, each, Long::sum));
            });
        }
        replicas.values().removeIf(bytes -> bytes == 0);
        if (!from.access().equals(to.access())) {
            configs += accessBytes(to.access()) - accessBytes(from.access());
        }
        if (!from.configs().equals(to.configs())) {
            configs += ownersBytes(to) - ownersBytes(from);
        }
        if (!from.links().equals(to.links())) {
            configs += linkBytes(to.links()) - linkBytes(from.links());
        }
        return new MetadataFootprint(topics, configs, replicas);
    }

    private static long linkBytes(LinksImage links) {
        long bytes =
                (long) CONFIG_BYTES
                        * (links.fences().size()
                                + links.deletedTopics().size()
                                + links.promotionEpochs().size());
        for (Link link : links.all()) {
            bytes += accessBytes(links.copiedBy(link.name()));
            bytes +=
                    Stream.concat(link.texts(), links.movedGroupsOf(link.name()).stream())
                            .mapToLong(text -> CONFIG_BYTES + textBytes(text))
                            .sum();
        }
        for (LinkedTopic topic : links.topics().values()) {
            bytes += LINKED_TOPIC_BYTES + (long) OFFSET_BYTES * topic.cutoverOffsets().size();
            for (LinkedTopic.Stop stop : topic.stopped().values()) {
                bytes += CONFIG_BYTES + textBytes(stop.message());
            }
        }
        return bytes;
    }

    /** Kept topics count against no limit of users; see {@link KeptUpkeep}. */
    public static long keptBytes(KeptTopic kept) {
        return partitionBytes(kept.name(), kept.partitions().size() + kept.remote().size(), 1, 0)
                + configBytes(kept.configs());
    }

    private static long sharedBytes(@Nullable TopicImage topic) {
        return topic == null ? 0 : partitionBytes(topic.name(), topic.partitions().size(), 1, 0);
    }

    private static long topicConfigBytes(@Nullable TopicImage topic) {
        return topic == null ? 0 : configBytes(topic.configs());
    }

    private static long ownersBytes(MetadataImage image) {
        return image.configs().entrySet().stream()
                .mapToLong(owner -> ownerBytes(owner.getKey(), owner.getValue()))
                .sum();
    }

    /** What so many partitions add to a broker that gets {@code hosted} of their replicas. */
    static long partitionBytes(String topic, long partitions, int replicationFactor, long hosted) {
        return TOPIC_BYTES
                + topic.length()
                + PARTITION_BYTES * partitions
                + hosted * replicaBytes(topic, replicationFactor);
    }

    private static long replicaBytes(String topic, int replicationFactor) {
        return REPLICA_BYTES
                + PEER_BYTES * (replicationFactor - 1L)
                + NAMES_OF_REPLICA * (long) topic.length();
    }

    static long ownerBytes(ConfigOwner owner, Map<String, String> configs) {
        return configs.isEmpty()
                ? 0
                : CONFIG_BYTES + textBytes(owner.name()) + configBytes(configs);
    }

    static long configBytes(Map<String, String> configs) {
        long bytes = 0;
        for (Map.Entry<String, String> config : configs.entrySet()) {
            bytes += CONFIG_BYTES + textBytes(config.getKey()) + textBytes(config.getValue());
        }
        return bytes;
    }

    private static long accessBytes(AccessImage access) {
        long bytes = 0;
        for (var acl : access.acls()) {
            bytes +=
                    ACL_BYTES
                            + textBytes(acl.name())
                            + textBytes(acl.principal())
                            + textBytes(acl.host());
        }
        for (var member : access.members()) {
            bytes += ACL_BYTES + textBytes(member.role()) + textBytes(member.member());
        }
        for (var user : access.users().entrySet()) {
            bytes += textBytes(user.getKey()) + (long) CREDENTIAL_BYTES * user.getValue().size();
        }
        for (var entity : access.quotas().keySet()) {
            bytes += QUOTA_BYTES + textBytes(entity.toString());
        }
        return bytes;
    }

    /** Clients choose the characters, and one beyond Latin-1 doubles the size of a string. */
    private static long textBytes(String text) {
        return 2L * text.length();
    }

    /** Everything that this broker holds. */
    public long bytesOn(int brokerId) {
        return topicBytes + configBytes + replicaBytes.getOrDefault(brokerId, 0L);
    }
}

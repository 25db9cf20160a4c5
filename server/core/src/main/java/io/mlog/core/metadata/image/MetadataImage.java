package io.mlog.core.metadata.image;

import io.mlog.core.access.AccessImage;
import io.mlog.model.OffsetGap;
import io.mlog.model.PeerId;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The whole metadata at one moment; immutable, so any thread may keep one.
 *
 * @param appliedIndex log index of the last command it contains, 0 before the first
 * @param commandCount how many commands it contains, refused ones too
 * @param level which generation of decision code all nodes run; 0 before the cluster is founded
 * @param clusterId permanent name of the cluster, empty before it is founded
 * @param topicsByName topics under their names
 * @param topicNames names under topic ids
 * @param brokers registered brokers under their ids
 * @param nextBrokerId id of the next broker that registers for the first time
 * @param nextProducerId first producer id that was not given out
 * @param configs configs of brokers and groups that were set while they run; none is empty
 * @param access users, ACLs and quotas
 * @param missedOffsets the first unacknowledged loss of each share group
 * @param summary derived from the topics
 */
public record MetadataImage(
        long appliedIndex,
        long commandCount,
        int level,
        String clusterId,
        Map<String, TopicImage> topicsByName,
        Map<TopicId, String> topicNames,
        Map<Integer, BrokerImage> brokers,
        int nextBrokerId,
        long nextProducerId,
        Map<ConfigOwner, Map<String, String>> configs,
        AccessImage access,
        BalanceImage balance,
        RemoteImage remote,
        SchemaIds schemaIds,
        LoweredMinIsr loweredMinIsr,
        Map<String, MissedOffsets> missedOffsets,
        ClusterDefaults defaults,
        LinksImage links,
        KeptImage kept,
        PartitionSummary summary) {
    /** Nothing applied yet. Broker ids start at 1. */
    public static final MetadataImage EMPTY =
            new MetadataImage(
                    0, 0, 0, "", Map.of(), Map.of(), Map.of(), 1, 0, Map.of(), AccessImage.EMPTY);

    public MetadataImage {
        topicsByName = SharedMap.copyOf(topicsByName);
        topicNames = SharedMap.copyOf(topicNames);
        brokers = Map.copyOf(brokers);
        configs = Map.copyOf(configs);
        missedOffsets = Map.copyOf(missedOffsets);
    }

    /** An image that does not follow from another one; visits every partition. */
    public MetadataImage(
            long appliedIndex,
            long commandCount,
            int level,
            String clusterId,
            Map<String, TopicImage> topicsByName,
            Map<TopicId, String> topicNames,
            Map<Integer, BrokerImage> brokers,
            int nextBrokerId,
            long nextProducerId,
            Map<ConfigOwner, Map<String, String>> configs,
            AccessImage access,
            BalanceImage balance,
            RemoteImage remote,
            SchemaIds schemaIds,
            LoweredMinIsr loweredMinIsr,
            Map<String, MissedOffsets> missedOffsets,
            ClusterDefaults defaults,
            LinksImage links,
            KeptImage kept) {
        this(
                appliedIndex,
                commandCount,
                level,
                clusterId,
                topicsByName,
                topicNames,
                brokers,
                nextBrokerId,
                nextProducerId,
                configs,
                access,
                balance,
                remote,
                schemaIds,
                loweredMinIsr,
                missedOffsets,
                defaults,
                links,
                kept,
                PartitionSummary.of(topicsByName));
    }

    /** An image without any state of the balancer or the remote store. */
    public MetadataImage(
            long appliedIndex,
            long commandCount,
            int level,
            String clusterId,
            Map<String, TopicImage> topicsByName,
            Map<TopicId, String> topicNames,
            Map<Integer, BrokerImage> brokers,
            int nextBrokerId,
            long nextProducerId,
            Map<ConfigOwner, Map<String, String>> configs,
            AccessImage access) {
        this(
                appliedIndex,
                commandCount,
                level,
                clusterId,
                topicsByName,
                topicNames,
                brokers,
                nextBrokerId,
                nextProducerId,
                configs,
                access,
                BalanceImage.EMPTY,
                RemoteImage.EMPTY,
                SchemaIds.NONE,
                LoweredMinIsr.NONE,
                Map.of(),
                ClusterDefaults.NONE,
                LinksImage.EMPTY,
                KeptImage.EMPTY);
    }

    /** The configs that were set for this owner. */
    public Map<String, String> configs(ConfigOwner owner) {
        return configs.getOrDefault(owner, Map.of());
    }

    public ClusterDefaults.InEffect defaultsInEffect() {
        return defaults.inEffect(level, configs);
    }

    /** The topic of that name. */
    public Optional<TopicImage> topic(String name) {
        return Optional.ofNullable(topicsByName.get(name));
    }

    /** The topic of that id. */
    public Optional<TopicImage> topic(TopicId id) {
        return Optional.ofNullable(topicNames.get(id)).map(topicsByName::get);
    }

    /** The partition, when topic and index exist. */
    public Optional<PartitionImage> partition(TopicPartition partition) {
        TopicImage topic = topicsByName.get(partition.topic());
        return topic == null || partition.partition() >= topic.partitions().size()
                ? Optional.empty()
                : Optional.of(topic.partitions().get(partition.partition()));
    }

    /** The offsets that restores have skipped in a partition, in ascending order. */
    public List<OffsetGap> gaps(TopicPartition partition) {
        TopicImage topic = topicsByName.get(partition.topic());
        return topic == null ? List.of() : remote.of(topic.id(), partition.partition()).gaps();
    }

    /** The broker that registered under the operator's name. */
    public Optional<BrokerImage> broker(String nodeId) {
        return brokers.values().stream().filter(b -> b.nodeId().equals(nodeId)).findAny();
    }

    /**
     * The leaderless partitions that wait for the rest of their last in-sync set, although a live
     * replica of that set could lead.
     */
    public List<TopicPartition> awaitingTheRest() {
        LiveBrokers live = new LiveBrokers(this);
        return summary.unsettled().entrySet().stream()
                .filter(each -> each.getValue().hasCandidate(live))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** The topics in the order of their names, the same on every node. */
    public List<TopicImage> topicsInOrder() {
        return topicsByName.values().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /** The same image with one more command applied. */
    public MetadataImage stepped(long index) {
        return new MetadataImage(
                index,
                commandCount + 1,
                level,
                clusterId,
                topicsByName,
                topicNames,
                brokers,
                nextBrokerId,
                nextProducerId,
                configs,
                access,
                balance,
                remote,
                schemaIds,
                loweredMinIsr,
                missedOffsets,
                defaults,
                links,
                kept,
                summary);
    }

    /**
     * Whether the peer is registered, or its directory has the only in-sync replica of a partition.
     */
    public boolean needs(PeerId peer) {
        BrokerImage broker = broker(peer.nodeId()).orElse(null);
        return broker != null
                && !broker.lost()
                && (broker.directoryId().equals(peer.directoryId())
                        || topicsByName.values().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(partition ->
                                        peer.directoryId().equals(partition.lostDirectory())));
    }
}

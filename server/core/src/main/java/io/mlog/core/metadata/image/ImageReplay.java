package io.mlog.core.metadata.image;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataRecord.BrokerRegistered;
import io.mlog.core.metadata.image.MetadataRecord.BrokerStateChange;
import io.mlog.core.metadata.image.MetadataRecord.BrokerUnregistered;
import io.mlog.core.metadata.image.MetadataRecord.CandidatesChange;
import io.mlog.core.metadata.image.MetadataRecord.ClusterCreated;
import io.mlog.core.metadata.image.MetadataRecord.ConfigChanged;
import io.mlog.core.metadata.image.MetadataRecord.ConfigsReplaced;
import io.mlog.core.metadata.image.MetadataRecord.IsrUpdate;
import io.mlog.core.metadata.image.MetadataRecord.LeaderChange;
import io.mlog.core.metadata.image.MetadataRecord.LevelRaised;
import io.mlog.core.metadata.image.MetadataRecord.PartitionCreated;
import io.mlog.core.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.mlog.core.metadata.image.MetadataRecord.ReplicasChange;
import io.mlog.core.metadata.image.MetadataRecord.TopicCreated;
import io.mlog.core.metadata.image.MetadataRecord.TopicDeleted;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies metadata records to an image to produce the next image. This is the only way in which
 * metadata changes. An instance holds the parts of one image while they change, and copies a part
 * at its first change. It is used once, for one command. A record that contradicts the image is a
 * bug in the decider, and causes an exception.
 */
public final class ImageReplay {
    private final MetadataImage before;
    private int metadataVersion;
    private String clusterId;
    private final Map<String, @Nullable TopicImage> changedTopics = new HashMap<>();
    private final Map<TopicId, @Nullable String> changedNames = new HashMap<>();
    private final CopyOnWriteMap<Integer, BrokerImage> brokers;
    private int nextBrokerId;
    private long nextProducerId;
    private SchemaIds schemaIds;
    private final CopyOnWriteMap<String, Integer> loweredMinIsr;
    private final CopyOnWriteMap<String, MissedOffsets> missedOffsets;
    private ClusterDefaults defaults;
    private AccessImage access;
    private BalanceImage balance;
    private final RemoteDraft remote;
    private final LinksDraft links;
    private final KeptDraft kept;
    private final CopyOnWriteMap<ConfigOwner, Map<String, String>> configs;
    private final Map<String, TopicDraft> drafts = new HashMap<>();

    private ImageReplay(MetadataImage before) {
        this.before = before;
        metadataVersion = before.level();
        clusterId = before.clusterId();
        brokers = new CopyOnWriteMap<>(before.brokers());
        nextBrokerId = before.nextBrokerId();
        nextProducerId = before.nextProducerId();
        schemaIds = before.schemaIds();
        loweredMinIsr = new CopyOnWriteMap<>(before.loweredMinIsr().wanted());
        missedOffsets = new CopyOnWriteMap<>(before.missedOffsets());
        defaults = before.defaults();
        access = before.access();
        balance = before.balance();
        remote = new RemoteDraft(before.remote());
        links = new LinksDraft(before.links());
        kept = new KeptDraft(before.kept());
        configs = new CopyOnWriteMap<>(before.configs());
    }

    public static MetadataImage replay(MetadataImage image, List<MetadataRecord> records) {
        if (records.isEmpty()) {
            return image;
        }
        ImageReplay replay = new ImageReplay(image);
        records.forEach(replay::replay);
        return replay.image();
    }

    private void replay(MetadataRecord record) {
        switch (record) {
            case ClusterCreated created -> {
                clusterId = created.clusterId();
                metadataVersion = created.level();
                balance =
                        new BalanceImage(
                                metadataVersion >= MetadataLevel.BALANCING, BalanceProgress.NONE);
                defaults =
                        new ClusterDefaults(
                                metadataVersion >= MetadataLevel.CLUSTER_DEFAULTS,
                                Map.of(),
                                Map.of(),
                                TopicBackups.UNAVAILABLE);
            }
            case LevelRaised raised -> metadataVersion = raised.level();
            case BrokerRegistered registered -> {
                brokers.put(registered.broker().id(), registered.broker());
                nextBrokerId = Math.max(nextBrokerId, registered.broker().id() + 1);
            }
            case BrokerStateChange change ->
                    brokers.put(
                            change.brokerId(),
                            broker(change.brokerId()).in(change.fenced(), change.shuttingDown()));
            case MetadataRecord.LeavingChange change ->
                    brokers.put(
                            change.brokerId(),
                            broker(change.brokerId()).withLeaving(change.leaving()));
            case MetadataRecord.OriginChange change ->
                    draft(change.partition().topic()).origin(change);
            case MetadataRecord.BalanceProgressed progressed ->
                    balance = new BalanceImage(balance.sinceBootstrap(), progressed.progress());
            case BrokerUnregistered unregistered -> {
                brokers.remove(unregistered.brokerId());
                configs.remove(ConfigOwner.broker(unregistered.brokerId()));
            }
            case TopicCreated created -> {
                changedNames.put(created.id(), created.name());
                drafts.put(created.name(), new TopicDraft(created));
            }
            case PartitionCreated created -> draft(created.topic()).add(created.partition());
            case LeaderChange change -> draft(change.partition().topic()).lead(change);
            case IsrUpdate update -> draft(update.partition().topic()).update(update);
            case CandidatesChange change -> draft(change.partition().topic()).candidates(change);
            case ReplicasChange change -> draft(change.partition().topic()).move(change);
            case ConfigChanged change -> draft(change.topic()).configure(change);
            case TopicDeleted deleted -> {
                if (metadataVersion >= MetadataLevel.LINKS) {
                    links.removeTopic(deleted.id(), draft(deleted.name()).partitions);
                }
                drafts.remove(deleted.name());
                changedTopics.put(deleted.name(), null);
                loweredMinIsr.remove(deleted.name());
                changedNames.put(deleted.id(), null);
                remote.remove(deleted.id());
                kept.topicDeleted(deleted.id());
            }
            case MetadataRecord.KeptChanged changed -> kept.put(changed);
            case MetadataRecord.GraceChanged changed -> kept.put(changed);
            case MetadataRecord.DiscardChanged changed -> kept.put(changed);
            case MetadataRecord.TopicReturned returned -> kept.put(returned);
            case MetadataRecord.KeptTransactionsChanged changed -> kept.put(changed);
            case MetadataRecord.LinkChanged changed -> links.put(changed.link());
            case MetadataRecord.LinkDeleted deleted -> links.removeLink(deleted.name());
            case MetadataRecord.LinkedTopicChanged changed -> links.put(changed.topic());
            case MetadataRecord.AccessCopied copied -> links.put(copied);
            case MetadataRecord.GroupsMoved moved -> links.put(moved);
            case MetadataRecord.FenceChanged changed -> links.put(changed);
            case MetadataRecord.StoreIdentityChanged changed -> remote.put(changed.identity());
            case MetadataRecord.BacklogChanged changed -> remote.put(changed);
            case MetadataRecord.RemoteLogChanged changed ->
                    remote.put(changed.partition(), changed.log());
            case MetadataRecord.RestoreChanged changed -> remote.put(changed.state());
            case ProducerIdsAllocated allocated -> nextProducerId = allocated.nextProducerId();
            case MetadataRecord.AccessChanged changed -> access = access.with(changed.edits());
            case MetadataRecord.SchemaIdsChanged changed -> schemaIds = changed.ids();
            case MetadataRecord.DefaultsChanged changed -> defaults = changed.defaults();
            case MetadataRecord.MinIsrMarked mark -> {
                if (mark.wanted() == null) {
                    loweredMinIsr.remove(mark.topic());
                } else {
                    loweredMinIsr.put(mark.topic(), mark.wanted());
                }
            }
            case MetadataRecord.MissedOffsetsChanged changed -> {
                if (changed.offsets() == null) {
                    missedOffsets.remove(changed.group());
                } else {
                    missedOffsets.put(changed.group(), changed.offsets());
                }
            }
            case ConfigsReplaced replaced -> {
                if (replaced.configs().isEmpty()) {
                    configs.remove(replaced.owner());
                } else {
                    configs.put(replaced.owner(), replaced.configs());
                }
            }
        }
    }

    private MetadataImage image() {
        ClusterDefaults.InEffect inEffect = defaults.inEffect(metadataVersion, configs.map());
        drafts.values().forEach(draft -> changedTopics.put(draft.name, draft.image(inEffect)));
        if (!inEffect.equals(before.defaultsInEffect())) {
            inherit(inEffect);
        }
        Map<String, TopicImage> topics =
                SharedMap.copyOf(before.topicsByName()).with(changedTopics);
        return new MetadataImage(
                before.appliedIndex(),
                before.commandCount(),
                metadataVersion,
                clusterId,
                topics,
                SharedMap.copyOf(before.topicNames()).with(changedNames),
                brokers.map(),
                nextBrokerId,
                nextProducerId,
                configs.map(),
                access,
                balance,
                remote.image(),
                schemaIds,
                new LoweredMinIsr(loweredMinIsr.map()),
                missedOffsets.map(),
                defaults,
                links.image(),
                kept.image(),
                before.summary().after(TopicChange.between(before.topicsByName(), topics)));
    }

    private void inherit(ClusterDefaults.InEffect inEffect) {
        for (TopicImage topic : before.topicsByName().values()) {
            TopicImage after = topic.inheriting(inEffect);
            if (!after.isConfiguredAs(topic) && !changedTopics.containsKey(topic.name())) {
                changedTopics.put(topic.name(), after);
            }
        }
    }

    private BrokerImage broker(int id) {
        BrokerImage broker = brokers.find(id);
        if (broker == null) {
            throw new IllegalStateException("broker " + id + " is not registered");
        }
        return broker;
    }

    private TopicDraft draft(String topic) {
        return drafts.computeIfAbsent(
                topic, name -> new TopicDraft(before.topic(name).orElseThrow()));
    }

    private static final class TopicDraft {
        private final String name;
        private final TopicId id;
        private final List<PartitionImage> partitions;
        private final Map<String, String> configs;

        TopicDraft(TopicCreated created) {
            name = created.name();
            id = created.id();
            partitions = new ArrayList<>();
            configs = new HashMap<>(created.configs());
        }

        TopicDraft(TopicImage topic) {
            name = topic.name();
            id = topic.id();
            partitions = new ArrayList<>(topic.partitions());
            configs = new HashMap<>(topic.configs());
        }

        void add(PartitionImage partition) {
            if (partition.partition() != partitions.size()) {
                throw new IllegalStateException(
                        "partition %d of %s is out of order; expected partition %d"
                                .formatted(partition.partition(), name, partitions.size()));
            }
            partitions.add(partition);
        }

        void lead(LeaderChange change) {
            int index = change.partition().partition();
            PartitionImage old = partitions.get(index);
            partitions.set(
                    index,
                    new PartitionImage(
                            index,
                            old.replicas(),
                            old.isr(),
                            change.leader(),
                            change.leaderEpoch(),
                            change.partitionEpoch(),
                            old.addingReplicas(),
                            old.removingReplicas(),
                            old.lostDirectory(),
                            old.eligible(),
                            old.logs(),
                            old.origin()));
        }

        void update(IsrUpdate update) {
            int index = update.partition().partition();
            PartitionImage old = partitions.get(index);
            partitions.set(
                    index,
                    new PartitionImage(
                            index,
                            old.replicas(),
                            update.isr(),
                            old.leader(),
                            old.leaderEpoch(),
                            update.partitionEpoch(),
                            old.addingReplicas(),
                            old.removingReplicas(),
                            update.lostDirectory(),
                            old.eligible(),
                            old.logs(),
                            old.origin()));
        }

        void candidates(CandidatesChange change) {
            int index = change.partition().partition();
            PartitionImage old = partitions.get(index);
            partitions.set(
                    index,
                    new PartitionImage(
                            index,
                            old.replicas(),
                            old.isr(),
                            old.leader(),
                            old.leaderEpoch(),
                            change.partitionEpoch(),
                            old.addingReplicas(),
                            old.removingReplicas(),
                            old.lostDirectory(),
                            change.eligible(),
                            change.logs(),
                            old.origin()));
        }

        void move(ReplicasChange change) {
            int index = change.partition().partition();
            PartitionImage old = partitions.get(index);
            partitions.set(
                    index,
                    new PartitionImage(
                            index,
                            change.replicas(),
                            old.isr(),
                            old.leader(),
                            old.leaderEpoch(),
                            change.partitionEpoch(),
                            change.adding(),
                            change.removing(),
                            old.lostDirectory(),
                            old.eligible(),
                            old.logs(),
                            old.origin()));
        }

        void origin(MetadataRecord.OriginChange change) {
            int index = change.partition().partition();
            partitions.set(
                    index,
                    partitions.get(index).withOrigin(change.origin(), change.partitionEpoch()));
        }

        void configure(ConfigChanged change) {
            if (change.value() == null) {
                configs.remove(change.name());
            } else {
                configs.put(change.name(), change.value());
            }
        }

        TopicImage image(ClusterDefaults.InEffect defaults) {
            return new TopicImage(name, id, partitions, configs, defaults.inheritedBy(name));
        }
    }
}

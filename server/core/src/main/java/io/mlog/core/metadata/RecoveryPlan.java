package io.mlog.core.metadata;

import io.mlog.core.metadata.image.AssignmentOrigin;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.PeerId;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The metadata with which a cluster continues after it has lost the majority of its voters. The
 * lost voters may have committed changes that the survivor never received, so epochs and IDs
 * continue far above the known ones.
 *
 * @param outOfSync partitions whose surviving replicas may lack acknowledged records
 * @param withoutReplica partitions that only the lost brokers had; they stay offline
 */
public record RecoveryPlan(
        MetadataImage image, List<TopicPartition> outOfSync, List<TopicPartition> withoutReplica) {
    /** A recovery raises every leader epoch and partition epoch by this much. */
    public static final int SKIPPED_EPOCHS = 1_000_000;

    /**
     * A recovery raises the metadata index by this much. Backups in the remote store are ordered by
     * index, and the lost voters may have written later ones.
     */
    public static final long SKIPPED_ENTRIES = 1_000_000_000;

    private static final long SKIPPED_PRODUCER_IDS = 1_000_000_000;

    /** Plans the recovery from the survivor's last image. */
    public static RecoveryPlan of(MetadataImage before, Set<PeerId> lostVoters) {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(
                new MetadataRecord.LevelRaised(Math.max(before.level(), MetadataLevel.SAFEGUARDS)));
        records.addAll(BacklogDecider.raise(before, MetadataLevel.SAFEGUARDS));
        records.add(
                new MetadataRecord.ProducerIdsAllocated(
                        before.nextProducerId() + SKIPPED_PRODUCER_IDS));
        records.add(new MetadataRecord.SchemaIdsChanged(before.schemaIds().afterLoss()));
        StoreIdentity store = before.remote().identity();
        if (!store.isRecorded() && before.remote().isUsed()) {
            // Without history marks, topics that only the lost voters knew would look deleted.
            records.add(new MetadataRecord.StoreIdentityChanged(store.asContested()));
        }
        Set<Integer> surviving = new HashSet<>();
        for (BrokerImage broker : before.brokers().values()) {
            if (broker.lost()
                    || lostVoters.contains(new PeerId(broker.nodeId(), broker.directoryId()))) {
                records.add(new MetadataRecord.BrokerRegistered(broker.asLost()));
            } else {
                surviving.add(broker.id());
                records.add(new MetadataRecord.BrokerStateChange(broker.id(), true, false));
            }
        }
        List<TopicPartition> outOfSync = new ArrayList<>();
        List<TopicPartition> withoutReplica = new ArrayList<>();
        for (TopicImage topic : before.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.partition());
                int epoch = Math.addExact(partition.partitionEpoch(), SKIPPED_EPOCHS);
                records.add(
                        new MetadataRecord.LeaderChange(
                                name,
                                PartitionImage.NO_LEADER,
                                Math.addExact(partition.leaderEpoch(), SKIPPED_EPOCHS),
                                epoch));
                List<Integer> replicas =
                        partition.replicas().stream().filter(surviving::contains).toList();
                if (replicas.isEmpty()) {
                    withoutReplica.add(name);
                    continue;
                }
                List<Integer> candidates =
                        partition.lastSet().stream().filter(surviving::contains).toList();
                if (candidates.isEmpty() || partition.lostDirectory() != null) {
                    outOfSync.add(name);
                    candidates = replicas;
                }
                records.addAll(
                        shrink(
                                name,
                                partition.originWith(replicas.size(), before.level()),
                                replicas,
                                candidates,
                                epoch));
            }
        }
        return new RecoveryPlan(
                ImageReplay.replay(before, records),
                List.copyOf(outOfSync),
                List.copyOf(withoutReplica));
    }

    /** The number of recoveries in an image's history, which its skipped indexes show. */
    public static long recoveriesOf(MetadataImage image) {
        // Each recovery counts as one command.
        return (image.appliedIndex() - image.commandCount()) / (SKIPPED_ENTRIES - 1);
    }

    /** Several candidates are made eligible, so that the one with the longest log is elected. */
    private static List<MetadataRecord> shrink(
            TopicPartition name,
            AssignmentOrigin origin,
            List<Integer> replicas,
            List<Integer> candidates,
            int epoch) {
        return List.of(
                new MetadataRecord.ReplicasChange(name, replicas, List.of(), List.of(), epoch),
                new MetadataRecord.IsrUpdate(name, candidates.subList(0, 1), null, epoch),
                new MetadataRecord.CandidatesChange(
                        name, candidates.subList(1, candidates.size()), List.of(), epoch),
                new MetadataRecord.OriginChange(name, origin, epoch));
    }
}

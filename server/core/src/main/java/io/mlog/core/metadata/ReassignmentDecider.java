package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.ReassignPartitions;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.ResizePartitions;
import io.mlog.core.metadata.command.MetadataCommand.SetReplicationFactor;
import io.mlog.core.metadata.command.MetadataCommand.UnpinPartitions;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Decides which brokers partitions move to. */
final class ReassignmentDecider {
    private ReassignmentDecider() {}

    static Decision reassign(MetadataImage image, ReassignPartitions command) {
        return reassign(
                image,
                command.reassignments(),
                (draft, replicas) -> {
                    if (image.level() >= MetadataLevel.BALANCING) {
                        draft.pin(true);
                    }
                    if (image.level() >= MetadataLevel.AUTOMATIC_REPLICAS
                            && replicas.size() != draft.before().targetReplicas().size()) {
                        draft.factor(Factor.CHOSEN);
                    }
                });
    }

    static Decision resize(MetadataImage image, ResizePartitions command) {
        LevelDecider.require(image, MetadataLevel.BALANCING);
        return reassign(image, command.reassignments(), (_, _) -> {});
    }

    static Decision setFactor(MetadataImage image, SetReplicationFactor command) {
        LevelDecider.require(image, MetadataLevel.AUTOMATIC_REPLICAS);
        return reassign(image, command.reassignments(), (draft, _) -> draft.factor(Factor.CHOSEN));
    }

    /**
     * The records for a single broker that gets a second one. It allowed only one replica, so the
     * replication factor of its older partitions counts as not chosen.
     */
    static List<MetadataRecord> firstGrowth(MetadataImage image) {
        if (image.level() < MetadataLevel.AUTOMATIC_REPLICAS || image.brokers().size() != 1) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.origin().factor() == Factor.UNKNOWN) {
                    PartitionDraft draft = new PartitionDraft(image, topic, partition);
                    draft.factor(Factor.AUTOMATIC);
                    draft.addRecords(records);
                }
            }
        }
        return List.copyOf(records);
    }

    static Decision unpin(MetadataImage image, UnpinPartitions command) {
        LevelDecider.require(image, MetadataLevel.BALANCING);
        PartitionBatch.checkSize(command.partitions().size());
        Set<TopicPartition> seen = new HashSet<>();
        PartitionResultsDraft results = new PartitionResultsDraft();
        for (TopicPartition name : command.partitions()) {
            results.add(() -> {
                PartitionDraft draft = open(image, name, seen);
                draft.pin(false);
                return draft;
            });
        }
        return results.decision();
    }

    /** Calls {@code markOrigin} with the new replicas of each partition that gets any. */
    private static Decision reassign(
            MetadataImage image,
            List<Reassignment> wishes,
            BiConsumer<PartitionDraft, List<Integer>> markOrigin) {
        PartitionBatch.checkSize(wishes.size());
        LiveBrokers live = new LiveBrokers(image);
        Set<TopicPartition> seen = new HashSet<>();
        PartitionResultsDraft results = new PartitionResultsDraft();
        for (Reassignment wish : wishes) {
            results.add(() -> {
                PartitionDraft draft = open(image, wish.partition(), seen);
                if (!wish.replicas().isEmpty()) {
                    Assignments.checkTarget(image, wish.replicas());
                    checkMinIsr(draft, wish.replicas().size());
                    markOrigin.accept(draft, wish.replicas());
                }
                draft.movingFor(null);
                begin(draft, wish.replicas(), live);
                return draft;
            });
        }
        return results.decision();
    }

    /** The draft of a partition that exists and that the command has not named before. */
    static PartitionDraft open(MetadataImage image, TopicPartition name, Set<TopicPartition> seen) {
        TopicImage topic = TopicDecider.existing(image, name.topic());
        PartitionImage partition = PartitionBatch.partitionOf(topic, name.partition());
        if (!seen.add(name)) {
            throw PartitionBatch.namedTwice(topic, name.partition());
        }
        return new PartitionDraft(image, topic, partition);
    }

    /** Starts the reassignment to {@code wished}, or cancels the current one if that is empty. */
    static void begin(PartitionDraft draft, List<Integer> wished, LiveBrokers live) {
        List<Integer> wanted = wished.isEmpty() ? original(draft) : wished;
        if (!draft.reassign(wanted)) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "%s cannot be reassigned to %s: the ISR is only %s"
                            .formatted(draft.name(), wanted, draft.before().isr()));
        }
        draft.completeReassignment();
        draft.elect(live);
    }

    /** A partition may keep too few replicas, but a reassignment must not lower its minimum. */
    private static void checkMinIsr(PartitionDraft draft, int replicas) {
        TopicImage topic = draft.topic();
        int least = topic.configuredMinIsr().orElse(1);
        if (least > replicas && draft.before().replicationFactor() > replicas) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "min.insync.replicas of topic '%s' is %d: lower that config before you lower the replication factor to %d"
                            .formatted(topic.name(), least, replicas));
        }
    }

    private static List<Integer> original(PartitionDraft draft) {
        PartitionImage partition = draft.before();
        if (!partition.isReassigning()) {
            throw new MlogException(
                    ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
                    "%s has no reassignment in progress; its replicas are %s"
                            .formatted(draft.name(), partition.replicas()));
        }
        return partition.replicas().stream()
                .filter(broker -> !partition.addingReplicas().contains(broker))
                .toList();
    }
}

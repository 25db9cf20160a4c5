package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.CreateTopic;
import io.mlog.core.metadata.command.MetadataCommand.Restore;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.RestoreChanged;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Decides the steps that rebuild an empty cluster from the backup of another one. */
final class RestoreDecider {
    private static final int MOST_NAMED = 5;

    private RestoreDecider() {}

    static Decision restore(MetadataImage before, Restore command) {
        LevelDecider.require(before, MetadataLevel.TIERED_STORAGE);
        before.remote().restore().ifPresent(state -> requireSameBackup(state, command));
        List<MetadataRecord> all = new ArrayList<>();
        MetadataImage image = before;
        for (RestoreStep step : command.steps()) {
            List<MetadataRecord> records =
                    switch (step) {
                        case RestoreStep.Begin begin -> begin(image, command, begin);
                        case RestoreStep.Topic topic -> create(image, topic);
                        case RestoreStep.Finish _ ->
                                List.of(new RestoreChanged(begun(image).asFinished()));
                        case RestoreStep.TakeOver _ ->
                                List.of(new RestoreChanged(begun(image).asTakenOver()));
                    };
            all.addAll(records);
            image = ImageReplay.replay(image, records);
        }
        return Decision.accept(all);
    }

    /** The image, if topics may be created and deleted in it. Clients retry the error. */
    static MetadataImage unlessRestoring(MetadataImage image) {
        if (image.remote().isRestoring()) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "topics cannot be created or deleted while the cluster is being restored from a backup; retry later");
        }
        return image;
    }

    private static void requireSameBackup(RestoreState state, Restore command) {
        if (!state.source().equals(command.source())
                || state.backupIndex() != command.backupIndex()) {
            throw rejection(
                    "this cluster is restored from backup %d of cluster %s: to restore another backup, start a new cluster with empty data directories"
                            .formatted(state.backupIndex(), state.source()));
        }
    }

    private static RestoreState begun(MetadataImage image) {
        return image.remote().restore().orElseThrow(() -> rejection("no restore has begun"));
    }

    private static List<MetadataRecord> begin(
            MetadataImage image, Restore command, RestoreStep.Begin begin) {
        if (image.remote().restore().isPresent()) {
            return List.of();
        }
        if (command.source().equals(image.clusterId())) {
            throw rejection("a cluster cannot be restored from its own backup");
        }
        requireEmpty(image, begin);
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            // The backup has no transaction state that would replace this topic.
            if (InternalTopic.reserved(topic.name()).map(InternalTopic::isBackedUp).orElse(true)) {
                records.add(new MetadataRecord.TopicDeleted(topic.name(), topic.id()));
            }
        }
        long firstProducerId = ProducerIdRange.afterRestore(image, begin.nextProducerId());
        records.add(
                new MetadataRecord.ProducerIdsAllocated(
                        Math.max(image.nextProducerId(), firstProducerId)));
        records.add(
                new RestoreChanged(
                        new RestoreState(
                                command.source(),
                                command.backupIndex(),
                                begin.backupTimeMs(),
                                begin.ancestors(),
                                firstProducerId,
                                false,
                                false)));
        return List.copyOf(records);
    }

    /** Without other topics, the internal ones cannot contain any offset or transaction. */
    private static void requireEmpty(MetadataImage image, RestoreStep.Begin begin) {
        List<String> used =
                image.topicsInOrder().stream()
                        .filter(topic -> !begin.unused().contains(topic.id()))
                        .map(TopicImage::name)
                        .filter(name -> !InternalTopics.contains(name))
                        .toList();
        if (!used.isEmpty()) {
            throw rejection(
                    "only an empty cluster can be restored, but this cluster has %s (%s%s): start a new cluster with empty data directories, and keep clients away from it until the restore has begun"
                            .formatted(
                                    Plural.of(used.size(), "topic"),
                                    String.join(", ", used.stream().limit(MOST_NAMED).toList()),
                                    used.size() > MOST_NAMED ? ", ..." : ""));
        }
    }

    /** After the end a late step must not bring back a topic that was deleted since. */
    private static List<MetadataRecord> create(MetadataImage image, RestoreStep.Topic topic) {
        if (begun(image).finished() || image.topic(topic.id()).isPresent()) {
            return List.of();
        }
        int wanted =
                topic.factor() == Factor.AUTOMATIC
                        ? Math.max(topic.replicas(), image.defaultsInEffect().replicationFactor())
                        : topic.replicas();
        int replicas = Math.max(1, Math.min(wanted, new ReplicaPlacement(image).stayingBrokers()));
        Map<String, String> configs = writable(image, topic, replicas);
        List<MetadataRecord> records =
                new ArrayList<>(
                        TopicDecider.creation(
                                image,
                                new CreateTopic(
                                        topic.name(),
                                        topic.id(),
                                        topic.logs().size(),
                                        replicas,
                                        List.of(),
                                        configs),
                                replicas < topic.replicas() ? Factor.AUTOMATIC : topic.factor()));
        records.addAll(MinIsrDecider.mark(image, topic.name(), topic.configs(), configs));
        if (!InternalTopics.contains(topic.name())) {
            records.addAll(GraceDecider.begin(image, topic.id()));
        }
        for (MetadataRecord record : List.copyOf(records)) {
            if (record instanceof MetadataRecord.PartitionCreated created) {
                continueLog(topic, created.partition(), records);
            }
        }
        return List.copyOf(records);
    }

    private static void continueLog(
            RestoreStep.Topic topic, PartitionImage partition, List<MetadataRecord> records) {
        int index = partition.partition();
        records.add(
                new MetadataRecord.LeaderChange(
                        new TopicPartition(topic.name(), index),
                        partition.leader(),
                        topic.leaderEpoch(),
                        partition.partitionEpoch()));
        records.add(
                new MetadataRecord.RemoteLogChanged(
                        new TopicIdPartition(topic.id(), index), topic.logs().get(index)));
    }

    /** A minimum that the source's replication factor already capped is restored as it was. */
    private static Map<String, String> writable(
            MetadataImage image, RestoreStep.Topic topic, int replicas) {
        int most =
                image.level() < MetadataLevel.CAPPED_MIN_ISR ? Integer.MAX_VALUE : topic.replicas();
        Map<String, String> lowered = new TreeMap<>(topic.configs());
        lowered.computeIfPresent(
                TopicConfigs.MIN_INSYNC_REPLICAS,
                (name, value) ->
                        value.matches("\\d{1,9}")
                                        && Integer.parseInt(value) > replicas
                                        && Integer.parseInt(value) <= most
                                ? Integer.toString(replicas)
                                : value);
        return lowered;
    }

    private static MlogException rejection(String reason) {
        return new MlogException(ErrorCode.POLICY_VIOLATION, reason);
    }
}

package io.mlog.core.metadata;

import static io.mlog.core.metadata.LinkDecider.rejection;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.LinkedTopicChanged;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which topics are linked or fenced, and keeps FOLLOWING topics like the source's. */
final class LinkedTopicDecider {
    /** Leaves room for the margin, and for the elections and restores that follow. */
    private static final int MAX_SOURCE_EPOCH = Integer.MAX_VALUE - 100 * LinkedTopic.EPOCH_MARGIN;

    private static final int MAX_MESSAGE_LENGTH = 500;

    private LinkedTopicDecider() {}

    static List<MetadataRecord> add(MetadataImage image, LinkStep.AddTopic step) {
        String link = image.links().existing(step.link()).name();
        if (image.links().topic(step.topic()).filter(it -> it.link().equals(link)).isPresent()
                || link.equals(image.links().deletedTopics().get(step.topic()))) {
            return List.of();
        }
        InternalTopics.refuse(step.name(), "a link cannot copy it");
        Optional<List<MetadataRecord>> release = KeptDecider.release(image, step.topic());
        if (release.isPresent()) {
            return release.get();
        }
        List<MetadataRecord> ended = KeptDecider.forget(image, step.topic());
        List<MetadataRecord> records =
                startingAbove(
                        image,
                        step.sourceEpoch(),
                        TopicDecider.create(
                                RestoreDecider.unlessRestoring(ImageReplay.replay(image, ended)),
                                new MetadataCommand.CreateTopic(
                                        step.name(),
                                        step.topic(),
                                        step.partitions(),
                                        MetadataCommand.DEFAULT,
                                        List.of(),
                                        step.configs())));
        records.addAll(ended);
        records.add(new LinkedTopicChanged(LinkedTopic.following(step.topic(), link)));
        return List.copyOf(records);
    }

    static List<MetadataRecord> adopt(MetadataImage image, LinkStep.AdoptTopic step) {
        Link link = image.links().existing(step.link());
        TopicImage topic = existing(image, step.topic());
        InternalTopics.refuse(topic.name(), "a link cannot copy it");
        LinkedTopic linked = image.links().topics().get(topic.id());
        if (linked != null) {
            boolean same = linked.link().equals(link.name());
            boolean adoptable =
                    switch (linked.state()) {
                        case FOLLOWING -> same;
                        case PROMOTING -> false;
                        case PROMOTED -> true;
                        case FENCED -> same || linked.rolledBack();
                    };
            if (!adoptable) {
                throw rejection(
                        "link '%s' cannot copy topic '%s', which is %s in link '%s'"
                                .formatted(
                                        link.name(), topic.name(), linked.state(), linked.link()));
            }
            if (linked.state() == LinkState.FOLLOWING) {
                return List.of();
            }
        }
        List<MetadataRecord> records = nextEpochs(topic, above(step.sourceEpoch()));
        records.add(new MetadataRecord.FenceChanged(topic.id(), null));
        records.add(new LinkedTopicChanged(LinkedTopic.following(topic.id(), link.name())));
        return List.copyOf(records);
    }

    static List<MetadataRecord> fence(MetadataImage image, LinkStep.FenceFor step) {
        TopicImage topic = existing(image, step.topic());
        InternalTopics.refuse(topic.name(), "it cannot be fenced");
        if (step.clusterId().isEmpty()
                || step.clusterId().length() > MetadataLimits.NAME_LENGTH
                || step.clusterId().equals(image.clusterId())) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST, "a fence needs the ID of another cluster");
        }
        if (isFencedBy(image, topic, step.clusterId())) {
            return List.of();
        }
        // A fence would not stop the records that still arrive through a link.
        if (!image.links().isWritable(topic.id())) {
            throw rejection(
                    "topic '%s' cannot be fenced, because %s"
                            .formatted(topic.name(), whyReadOnly(image, topic)));
        }
        return fenceChange(topic, step.clusterId());
    }

    static List<MetadataRecord> unfence(MetadataImage image, LinkStep.UnfenceFor step) {
        return image.topic(step.topic())
                .filter(topic -> isFencedBy(image, topic, step.clusterId()))
                .map(topic -> fenceChange(topic, null))
                .orElse(List.of());
    }

    private static boolean isFencedBy(MetadataImage image, TopicImage topic, String clusterId) {
        String owner = image.links().fences().get(topic.id());
        if (owner != null && !owner.equals(clusterId)) {
            throw rejection(
                    "topic '%s' is fenced for the cutover to cluster %s, so cluster %s cannot change its fence"
                            .formatted(topic.name(), owner, clusterId));
        }
        return owner != null;
    }

    private static List<MetadataRecord> fenceChange(TopicImage topic, @Nullable String clusterId) {
        List<MetadataRecord> records = nextEpochs(topic, 0);
        records.add(new MetadataRecord.FenceChanged(topic.id(), clusterId));
        return records;
    }

    static List<MetadataRecord> sync(MetadataImage image, LinkStep.Sync step) {
        LinkedTopic linked = image.links().topics().get(step.topic());
        if (linked == null || linked.state() != LinkState.FOLLOWING) {
            return List.of();
        }
        TopicImage topic = existing(image, step.topic());
        return switch (step) {
            case LinkStep.AddPartitions add ->
                    add.total() <= topic.partitions().size()
                            ? List.of()
                            : startingAbove(
                                    image,
                                    add.sourceEpoch(),
                                    TopicDecider.addPartitions(
                                            image,
                                            new MetadataCommand.CreatePartitions(
                                                    topic.name(), add.total(), List.of())));
            case LinkStep.SetConfigs set -> {
                Map<String, String> configs = new HashMap<>(topic.configs());
                configs.putAll(set.configs());
                yield TopicConfigDecider.replace(
                                image,
                                new MetadataCommand.ReplaceTopicConfigs(topic.name(), configs))
                        .orThrow();
            }
            case LinkStep.RaiseEpoch raise ->
                    topic.partitions().stream()
                            .filter(it ->
                                    LinkedTopic.needsHigherEpoch(
                                            it.leaderEpoch(), raise.sourceEpoch()))
                            .map(it -> nextEpoch(topic.name(), it, above(raise.sourceEpoch())))
                            .toList();
            case LinkStep.Stop stop -> stop(topic, linked, stop);
            case LinkStep.Resume _ -> {
                List<MetadataRecord> records = nextEpochs(topic, linked.stopped().keySet());
                records.add(new LinkedTopicChanged(linked.withStopped(Map.of())));
                yield records;
            }
        };
    }

    private static List<MetadataRecord> stop(
            TopicImage topic, LinkedTopic linked, LinkStep.Stop step) {
        PartitionImage partition = partition(topic, step.partition());
        if (partition.leaderEpoch() != step.leaderEpoch() || !linked.copies(step.partition())) {
            return List.of();
        }
        // The message can quote the source.
        String message =
                step.stop()
                        .message()
                        .codePoints()
                        .limit(MAX_MESSAGE_LENGTH)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining());
        Map<Integer, LinkedTopic.Stop> stopped = new HashMap<>(linked.stopped());
        stopped.put(
                step.partition(),
                new LinkedTopic.Stop(step.stop().cause(), step.stop().offset(), message));
        return List.of(
                nextEpoch(topic.name(), partition, 0),
                new LinkedTopicChanged(linked.withStopped(stopped)));
    }

    /** The image, if clients may add partitions to the topic. */
    static MetadataImage unlessReadOnly(MetadataImage image, String name) {
        TopicImage topic = TopicDecider.existing(image, name);
        if (!image.links().isWritable(topic.id())) {
            throw rejection(
                    "partitions cannot be added to topic '%s', because %s: add them in the cluster that accepts the topic's writes"
                            .formatted(name, whyReadOnly(image, topic)));
        }
        return image;
    }

    private static String whyReadOnly(MetadataImage image, TopicImage topic) {
        return image.links()
                .fencedBy(topic.id())
                .map(cluster -> "it is fenced for the cutover to cluster " + cluster)
                .or(() ->
                        image.links()
                                .topic(topic.id())
                                .map(it ->
                                        "it is %s in link '%s'".formatted(it.state(), it.link())))
                .orElseThrow();
    }

    /** Rejects a deletion that would lose the state which an unfinished operation needs. */
    static void requireNoSwitch(MetadataImage image, TopicImage topic, String deleted) {
        LinkedTopic linked = image.links().topics().get(topic.id());
        if (linked == null) {
            return;
        }
        String unfinished =
                switch (linked.state()) {
                    case FOLLOWING -> linked.sourceFence().isPresent() ? "cutover" : null;
                    case PROMOTING -> "failover";
                    case PROMOTED -> null;
                    case FENCED -> linked.rolledBack() ? null : "rollback";
                };
        if (unfinished != null) {
            throw rejection(
                    "%1$s cannot be deleted, because the %2$s of topic '%3$s' is unfinished: first run mlog link %2$s %4$s"
                            .formatted(deleted, unfinished, topic.name(), linked.link()));
        }
    }

    static TopicImage existing(MetadataImage image, TopicId id) {
        return image.topic(id)
                .orElseThrow(() ->
                        new MlogException(ErrorCode.UNKNOWN_TOPIC_ID, "no topic has the ID " + id));
    }

    private static PartitionImage partition(TopicImage topic, int index) {
        if (index < 0 || index >= topic.partitions().size()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic '%s' has no partition %d".formatted(topic.name(), index));
        }
        return topic.partitions().get(index);
    }

    /** Raises the leader epoch of every partition, at least to {@code minEpoch}. */
    static List<MetadataRecord> nextEpochs(TopicImage topic, int minEpoch) {
        List<MetadataRecord> records = new ArrayList<>();
        topic.partitions().forEach(it -> records.add(nextEpoch(topic.name(), it, minEpoch)));
        return records;
    }

    static List<MetadataRecord> nextEpochs(TopicImage topic, Set<Integer> partitions) {
        List<MetadataRecord> records = new ArrayList<>();
        new TreeSet<>(partitions)
                .forEach(index -> records.add(nextEpoch(topic.name(), partition(topic, index), 0)));
        return records;
    }

    private static MetadataRecord nextEpoch(String topic, PartitionImage partition, int minEpoch) {
        return new MetadataRecord.LeaderChange(
                new TopicPartition(topic, partition.partition()),
                partition.leader(),
                Math.max(partition.leaderEpoch() + 1, minEpoch),
                partition.partitionEpoch() + 1);
    }

    private static List<MetadataRecord> startingAbove(
            MetadataImage image, int sourceEpoch, Decision creation) {
        int first = image.links().firstEpoch();
        List<MetadataRecord> records = new ArrayList<>(creation.orThrow());
        for (MetadataRecord record : creation.orThrow()) {
            if (record instanceof MetadataRecord.PartitionCreated(var topic, var partition)) {
                records.add(
                        new MetadataRecord.LeaderChange(
                                new TopicPartition(topic, partition.partition()),
                                partition.leader(),
                                Math.max(first, above(sourceEpoch)),
                                first));
            }
        }
        return records;
    }

    private static int above(int sourceEpoch) {
        if (sourceEpoch > MAX_SOURCE_EPOCH) {
            throw rejection(
                    "the source has leader epoch %d, but a link supports at most %d"
                            .formatted(sourceEpoch, MAX_SOURCE_EPOCH));
        }
        return Math.max(0, sourceEpoch) + LinkedTopic.EPOCH_MARGIN;
    }
}

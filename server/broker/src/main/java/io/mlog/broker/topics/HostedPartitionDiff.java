package io.mlog.broker.topics;

import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.UnopenedReplica;
import io.mlog.services.runtime.WakeUps;
import io.mlog.storage.file.FileFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, updates and deletes hosted partitions to match a newer metadata image. Owned by the
 * reconciler's thread.
 *
 * <p>Unchanged partitions are not visited, so frequent changes to one partition among many are
 * cheap. All partitions are checked when a broker has changed, because leaders must know which
 * brokers are alive. They are also all checked when this broker's topic defaults have changed.
 */
final class HostedPartitionDiff {
    private static final Logger LOG = LoggerFactory.getLogger(HostedPartitionDiff.class);

    private static final Comparator<TopicImage> LARGE_TOPICS_LAST =
            Comparator.comparingInt(
                            (TopicImage topic) -> topic.partitions().size() / LogBacklog.STEP_LOGS)
                    .thenComparing(TopicImage::name);

    private final int brokerId;
    private final HostedPartitions hosted;
    private final PartitionStore store;
    private final PartitionViewFactory views;
    private final LogReports reports;

    private final LogBacklog backlog = new LogBacklog();

    /** The partitions of the backlog that are not hosted any more, but still have a log. */
    private final Map<TopicPartition, Removed> toDelete = new LinkedHashMap<>();

    private record Removed(Partition partition, boolean deleted) {}

    /** The partitions of the backlog that {@link #appliedImage} assigns to this broker. */
    private final Set<TopicPartition> toOpen = new HashSet<>();

    private MetadataImage appliedImage = MetadataImage.EMPTY;

    /** The topic defaults of this broker that were last applied to the partitions. */
    private Map<String, String> defaults = Map.of();

    HostedPartitionDiff(
            int brokerId,
            HostedPartitions hosted,
            PartitionStore store,
            PartitionViewFactory views,
            LogReports reports) {
        this.brokerId = brokerId;
        this.hosted = hosted;
        this.store = store;
        this.views = views;
        this.reports = reports;
    }

    /**
     * Applies {@code image}, which must not be older than the previous image. Partitions that
     * remain hosted get their roles first, because their producers must not wait while other logs
     * are deleted or created on disk. This method runs only the first step of that disk work, and
     * {@link #proceed} runs the rest.
     */
    void apply(MetadataImage image) {
        ImageDelta delta = ImageDelta.between(appliedImage, image, brokerId);
        List<TopicPartition> work = new ArrayList<>();
        for (ImageDelta.Gone removed : delta.gone()) {
            hosted.forget(removed.name());
            toOpen.remove(removed.name());
            Partition present = hosted.find(removed.name());
            if (present != null && present.topicId().equals(removed.topicId())) {
                hosted.remove(present);
                toDelete.put(removed.name(), new Removed(present, removed.deleted()));
                work.add(removed.name());
            }
        }
        Map<String, String> present = store.topicDefaults();
        boolean configChanged = !present.equals(defaults) || hasEndedGrace(image);
        Map<TopicImage, BitSet> changed =
                changed(delta, image, configChanged || !delta.brokers().isEmpty());
        boolean afterSmallTopic = false;
        for (Map.Entry<TopicImage, BitSet> each : changed.entrySet()) {
            boolean small = each.getKey().partitions().size() < LogBacklog.STEP_LOGS;
            if (afterSmallTopic && !small) {
                hosted.someRolesTaken();
            }
            afterSmallTopic = small;
            work.addAll(change(image, each.getKey(), each.getValue(), configChanged));
        }
        hosted.rolesIndex(image.appliedIndex());
        InSyncNews.tell(appliedImage, delta, brokerId);
        long before = appliedImage.appliedIndex();
        defaults = present;
        appliedImage = image;
        store.follow(image);
        int stepLogs =
                delta.gone().isEmpty() && startWithoutFiles(image, changed.keySet())
                        ? LogBacklog.STEP_LOGS_WITHOUT_FILES
                        : LogBacklog.STEP_LOGS;
        runStep(backlog.begin(before, image.appliedIndex(), work, stepLogs));
    }

    private boolean hasEndedGrace(MetadataImage image) {
        Map<TopicId, KeptImage.Grace> before = appliedImage.kept().graces();
        Map<TopicId, KeptImage.Grace> now = image.kept().graces();
        return !before.equals(now)
                && before.keySet().stream()
                        .anyMatch(id -> !now.containsKey(id) && image.topic(id).isPresent());
    }

    private static boolean startWithoutFiles(MetadataImage image, Set<TopicImage> topics) {
        return topics.stream().noneMatch(topic -> image.kept().returned().containsKey(topic.id()));
    }

    LogBacklog backlog() {
        return backlog;
    }

    /** Runs the next step of the backlog. */
    void proceed() {
        runStep(backlog.next());
    }

    /**
     * Runs the pending deletions at shutdown, and discards the rest of the backlog. The next start
     * creates the missing logs, but it would keep the logs of a deleted topic as unknown
     * directories.
     */
    void finishDeletions() {
        toDelete.values().forEach(this::delete);
        toDelete.clear();
        toOpen.clear();
        backlog.clear();
    }

    /**
     * Runs one step against the latest image. An old log is deleted before a new log takes its
     * name.
     */
    private void runStep(List<TopicPartition> step) {
        List<ImageDelta.Replica> replicas = new ArrayList<>();
        for (TopicPartition name : step) {
            Removed old = toDelete.remove(name);
            if (old != null) {
                delete(old);
            }
            if (toOpen.remove(name)) {
                TopicImage topic = appliedImage.topic(name.topic()).orElseThrow();
                if (appliedImage.kept().returned().containsKey(topic.id())) {
                    deleteUnderFormerName(topic, name.partition());
                }
                replicas.add(
                        new ImageDelta.Replica(topic, topic.partitions().get(name.partition())));
            }
        }
        List<PartitionStore.Opened> opened = store.open(replicas);
        // The new followers of one step share their first fetch request.
        WakeUps.after(() -> {
            for (int i = 0; i < replicas.size(); i++) {
                host(replicas.get(i), opened.get(i));
            }
        });
        cleanUp();
    }

    /**
     * Runs the pending deletion of an undeleted topic's replica first. The log that the topic needs
     * can still be in the backlog, under the topic's former name.
     */
    private void deleteUnderFormerName(TopicImage topic, int index) {
        for (Removed old : toDelete.values()) {
            Partition partition = old.partition();
            if (partition.topicId().equals(topic.id()) && partition.name().partition() == index) {
                toDelete.remove(partition.name());
                delete(old);
                return;
            }
        }
    }

    private void cleanUp() {
        if (backlog.isEmpty()) {
            reports.confirm(store.cleanUp(hosted));
        }
    }

    /** Tries again to open replicas that could not be opened. */
    void openAgain() {
        if (!hosted.unopened().isEmpty()) {
            apply(appliedImage);
        } else {
            cleanUp();
        }
    }

    /** Indexes of the partitions to check, in an order that is the same on every broker. */
    private Map<TopicImage, BitSet> changed(ImageDelta delta, MetadataImage image, boolean all) {
        Map<TopicId, BitSet> byId = new HashMap<>();
        for (ImageDelta.Replica replica : delta.changed()) {
            add(byId, replica.topic().id(), replica.partition().partition());
        }
        for (UnopenedReplica each : hosted.unopened()) {
            add(byId, each.topicId(), each.name().partition());
        }
        if (all) {
            for (Partition each : hosted.all()) {
                add(byId, each.topicId(), each.name().partition());
            }
        }
        Map<TopicImage, BitSet> changed = new TreeMap<>(LARGE_TOPICS_LAST);
        byId.forEach((id, partitions) ->
                image.topic(id).ifPresent(topic -> changed.put(topic, partitions)));
        return changed;
    }

    private static void add(Map<TopicId, BitSet> changed, TopicId topic, int partition) {
        changed.computeIfAbsent(topic, _ -> new BitSet()).set(partition);
    }

    /**
     * Applies the image to those of the given partitions that are hosted.
     *
     * @param defaultsChanged whether this broker's topic defaults, or the graces, have changed
     * @return the partitions that are neither hosted nor in the backlog yet
     */
    private List<TopicPartition> change(
            MetadataImage image, TopicImage topic, BitSet partitions, boolean defaultsChanged) {
        TopicSettings settings = store.settings(topic).appliedIn(image, topic.id());
        TopicImage before = appliedImage.topic(topic.id()).orElse(null);
        boolean configChanged = defaultsChanged || before == null || !before.isConfiguredAs(topic);
        List<TopicPartition> absent = new ArrayList<>();
        for (int index : partitions.stream().toArray()) {
            TopicPartition name = new TopicPartition(topic.name(), index);
            Partition present = hosted.find(name);
            if (present == null) {
                if (toOpen.add(name)) {
                    absent.add(name);
                }
                continue;
            }
            if (configChanged) {
                store.update(present, settings);
            }
            present.apply(views.of(image, topic, topic.partitions().get(index)));
            report(image, topic, index);
        }
        return absent;
    }

    private void report(MetadataImage image, TopicImage topic, int index) {
        TopicPartition name = new TopicPartition(topic.name(), index);
        // If it were reported as unusable, an intact log would lose the election to a shorter one.
        if (!store.awaitsSpace(name)) {
            reports.look(image, topic, topic.partitions().get(index), hosted.find(name));
        }
    }

    private void host(ImageDelta.Replica replica, PartitionStore.Opened result) {
        TopicImage topic = replica.topic();
        TopicPartition name = replica.name();
        PartitionView view = views.of(appliedImage, topic, replica.partition());
        try {
            Partition opened = result.take();
            if (hosted.add(opened)) {
                LOG.info("the log of {} was opened after a retry", name);
            }
            opened.apply(view);
        } catch (IOException failure) {
            String reason = FileFailure.reason(failure);
            if (hosted.add(new UnopenedReplica(name, topic.id(), view, reason))) {
                LOG.error("the log of {} cannot be opened (will retry): {}", name, reason);
            }
        }
        report(appliedImage, topic, name.partition());
    }

    private void delete(Removed removed) {
        Partition partition = removed.partition();
        try {
            store.delete(
                    partition,
                    !removed.deleted() && appliedImage.topic(partition.topicId()).isPresent());
        } catch (IOException failure) {
            LOG.error(
                    "the records of deleted partition {} cannot be removed: {}",
                    partition.name(),
                    failure.toString());
        }
    }

    /** Applies topic defaults that have changed without a new image. */
    void followDefaults(MetadataImage image) {
        if (!store.topicDefaults().equals(defaults)) {
            apply(image);
        }
    }
}

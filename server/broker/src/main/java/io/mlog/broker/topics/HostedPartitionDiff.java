package io.mlog.broker.topics;

import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.UnopenedReplica;
import io.mlog.partitions.flush.WakeUps;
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
 * Opens, changes and deletes hosted partitions according to a newer image. Unchanged partitions
 * cost nothing, so that frequent changes of one partition among many are cheap. When a broker
 * changed, all partitions are checked, since their leaders must know which brokers are alive, and
 * so are they when the broker's own defaults for topics have changed. Owned by the reconciler's
 * thread.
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

    /** The partitions of the backlog that {@link #acted} assigns to this broker. */
    private final Set<TopicPartition> toOpen = new HashSet<>();

    private MetadataImage acted = MetadataImage.EMPTY;

    /** This broker's values for configs that topics do not set, as the partitions have them. */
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
     * Acts on {@code image}, which is not older than the last. Partitions that stay get their roles
     * first: their producers must not wait while other logs are deleted or created on the disk.
     * Only the first step of that work is done here, and the rest by {@link #proceed}.
     */
    void act(MetadataImage image) {
        ImageDelta delta = ImageDelta.between(acted, image, brokerId);
        List<TopicPartition> work = new ArrayList<>();
        for (ImageDelta.Gone gone : delta.gone()) {
            hosted.forget(gone.name());
            toOpen.remove(gone.name());
            Partition present = hosted.find(gone.name());
            if (present != null && present.topicId().equals(gone.topicId())) {
                hosted.remove(present);
                toDelete.put(gone.name(), new Removed(present, gone.deleted()));
                work.add(gone.name());
            }
        }
        Map<String, String> present = store.topicDefaults();
        boolean configured = !present.equals(defaults);
        Map<TopicImage, BitSet> changed =
                changed(delta, image, configured || !delta.brokers().isEmpty());
        boolean afterSmallTopic = false;
        for (Map.Entry<TopicImage, BitSet> each : changed.entrySet()) {
            boolean small = each.getKey().partitions().size() < LogBacklog.STEP_LOGS;
            if (afterSmallTopic && !small) {
                hosted.someRolesTaken();
            }
            afterSmallTopic = small;
            work.addAll(change(image, each.getKey(), each.getValue(), configured));
        }
        hosted.rolesIndex(image.appliedIndex());
        InSyncNews.tell(acted, delta, brokerId);
        long before = acted.appliedIndex();
        defaults = present;
        acted = image;
        store.follow(image);
        int stepLogs =
                delta.gone().isEmpty() && startWithoutFiles(image, changed.keySet())
                        ? LogBacklog.STEP_LOGS_WITHOUT_FILES
                        : LogBacklog.STEP_LOGS;
        carryOut(backlog.begin(before, image.appliedIndex(), work, stepLogs));
    }

    private static boolean startWithoutFiles(MetadataImage image, Set<TopicImage> topics) {
        return image.level() >= MetadataLevel.DEFERRED_FILES
                && topics.stream()
                        .noneMatch(topic -> image.kept().returned().containsKey(topic.id()));
    }

    LogBacklog backlog() {
        return backlog;
    }

    /** Does the next step of the backlog. */
    void proceed() {
        carryOut(backlog.next());
    }

    /**
     * Ends the backlog for a stop. The next start creates the missing logs, but it would keep those
     * of a deleted topic as unknown directories.
     */
    void finishDeletions() {
        toDelete.values().forEach(this::delete);
        toDelete.clear();
        toOpen.clear();
        backlog.clear();
    }

    /** Goes by the latest image, and deletes an old log before a new log takes its name. */
    private void carryOut(List<TopicPartition> step) {
        List<ImageDelta.Replica> wanted = new ArrayList<>();
        for (TopicPartition name : step) {
            Removed old = toDelete.remove(name);
            if (old != null) {
                delete(old);
            }
            if (toOpen.remove(name)) {
                TopicImage topic = acted.topic(name.topic()).orElseThrow();
                if (acted.kept().returned().containsKey(topic.id())) {
                    deleteUnderFormerName(topic, name.partition());
                }
                wanted.add(new ImageDelta.Replica(topic, topic.partitions().get(name.partition())));
            }
        }
        List<PartitionStore.Opened> opened = store.open(wanted, acted.level());
        // The new followers of one step share their first fetch request.
        WakeUps.after(() -> {
            for (int i = 0; i < wanted.size(); i++) {
                host(wanted.get(i), opened.get(i));
            }
        });
        cleanUp();
    }

    /** The log that an undeleted topic needs can still be in the backlog. */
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
            act(acted);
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
     * Changes those of these partitions that are hosted.
     *
     * @param otherDefaults whether this broker's values for what the topic does not set are others
     * @return the partitions that are neither hosted nor in the backlog yet
     */
    private List<TopicPartition> change(
            MetadataImage image, TopicImage topic, BitSet partitions, boolean otherDefaults) {
        TopicSettings settings = store.settings(topic);
        TopicImage before = acted.topic(topic.id()).orElse(null);
        boolean configured = otherDefaults || before == null || !before.isConfiguredAs(topic);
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
            if (configured) {
                store.update(present, settings);
            }
            present.apply(views.of(image, topic, topic.partitions().get(index)));
            report(image, topic, index);
        }
        return absent;
    }

    private void report(MetadataImage image, TopicImage topic, int index) {
        TopicPartition name = new TopicPartition(topic.name(), index);
        // Reported as unusable, an intact log would lose the election to a shorter one.
        if (!store.awaitsSpace(name)) {
            reports.look(image, topic, topic.partitions().get(index), hosted.find(name));
        }
    }

    private void host(ImageDelta.Replica replica, PartitionStore.Opened result) {
        TopicImage topic = replica.topic();
        TopicPartition name = replica.name();
        PartitionView view = views.of(acted, topic, replica.partition());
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
        report(acted, topic, name.partition());
    }

    private void delete(Removed removed) {
        Partition partition = removed.partition();
        try {
            store.delete(
                    partition, !removed.deleted() && acted.topic(partition.topicId()).isPresent());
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
            act(image);
        }
    }
}

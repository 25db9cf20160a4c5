package io.mlog.broker.topics;

import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.UnopenedReplica;
import io.mlog.storage.file.FileFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final int brokerId;
    private final HostedPartitions hosted;
    private final PartitionStore store;
    private final PartitionViewFactory views;
    private final LogReports reports;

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
     */
    void act(MetadataImage image) {
        ImageDelta delta = ImageDelta.between(acted, image, brokerId);
        InSyncNews.tell(acted, delta, brokerId);
        List<Partition> removed = new ArrayList<>();
        for (ImageDelta.Gone gone : delta.gone()) {
            hosted.forget(gone.name());
            Partition present = hosted.find(gone.name());
            if (present != null && present.topicId().equals(gone.topicId())) {
                hosted.remove(present);
                removed.add(present);
            }
        }
        Map<String, String> present = store.topicDefaults();
        boolean configured = !present.equals(defaults);
        Map<TopicImage, BitSet> changed =
                changed(delta, image, configured || !delta.brokers().isEmpty());
        Map<TopicImage, BitSet> absent = new LinkedHashMap<>();
        changed.forEach((topic, partitions) ->
                absent.put(topic, change(image, topic, partitions, configured)));
        removed.forEach(this::delete);
        absent.forEach((topic, partitions) -> open(image, topic, partitions));
        defaults = present;
        acted = image;
    }

    /** Tries again to open replicas that could not be opened. */
    void openAgain() {
        if (!hosted.unopened().isEmpty()) {
            act(acted);
        }
    }

    /** Indexes of the partitions to check, in an order that is the same on every broker. */
    private Map<TopicImage, BitSet> changed(ImageDelta delta, MetadataImage image, boolean all) {
        Map<TopicImage, BitSet> changed = new TreeMap<>(Comparator.comparing(TopicImage::name));
        for (ImageDelta.Replica replica : delta.changed()) {
            add(changed, replica.topic(), replica.partition().partition());
        }
        for (UnopenedReplica each : hosted.unopened()) {
            image.topic(each.topicId())
                    .ifPresent(topic -> add(changed, topic, each.name().partition()));
        }
        if (all) {
            for (Partition each : hosted.all()) {
                image.topic(each.topicId())
                        .ifPresent(topic -> add(changed, topic, each.name().partition()));
            }
        }
        return changed;
    }

    private static void add(Map<TopicImage, BitSet> changed, TopicImage topic, int partition) {
        changed.computeIfAbsent(topic, first -> new BitSet()).set(partition);
    }

    /**
     * Changes those of these partitions that are hosted.
     *
     * @param otherDefaults whether this broker's values for what the topic does not set are others
     * @return the partitions that are not hosted yet
     */
    private BitSet change(
            MetadataImage image, TopicImage topic, BitSet partitions, boolean otherDefaults) {
        TopicSettings settings = store.settings(topic);
        TopicImage before = acted.topic(topic.id()).orElse(null);
        boolean configured =
                otherDefaults || before == null || !before.configs().equals(topic.configs());
        BitSet absent = new BitSet();
        for (int index : partitions.stream().toArray()) {
            Partition present = hosted.find(new TopicPartition(topic.name(), index));
            if (present == null) {
                absent.set(index);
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

    private void open(MetadataImage image, TopicImage topic, BitSet partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        TopicSettings settings = store.settings(topic);
        for (int index : partitions.stream().toArray()) {
            PartitionView view = views.of(image, topic, topic.partitions().get(index));
            open(topic, new TopicPartition(topic.name(), index), settings, view);
            report(image, topic, index);
        }
    }

    private void report(MetadataImage image, TopicImage topic, int index) {
        TopicPartition name = new TopicPartition(topic.name(), index);
        // Reported as unusable, an intact log would lose the election to a shorter one.
        if (!store.awaitsSpace(name)) {
            reports.look(image, topic, topic.partitions().get(index), hosted.find(name));
        }
    }

    private void open(
            TopicImage topic, TopicPartition name, TopicSettings settings, PartitionView view) {
        try {
            Partition opened = store.open(topic, name.partition(), settings);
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
    }

    private void delete(Partition partition) {
        try {
            store.delete(partition);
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

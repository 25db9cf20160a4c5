package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The differences between two images that concern one broker: its removed, new and changed
 * replicas, and all changed brokers. Images share their unchanged parts, which are skipped by
 * identity, so the cost follows the size of the change. In the order of names and ids.
 *
 * @param gone replicas that this broker no longer has. If their topic was deleted and undeleted
 *     between the images, they can also be in {@code changed}.
 * @param changed replicas that it has and that are new or changed, or whose topic has other configs
 * @param brokers ids that were registered, changed or forgotten
 */
public record ImageDelta(List<Gone> gone, List<Replica> changed, List<Integer> brokers) {
    public ImageDelta {
        gone = List.copyOf(gone);
        changed = List.copyOf(changed);
        brokers = List.copyOf(brokers);
    }

    /**
     * A replica that this broker had.
     *
     * @param deleted whether its topic was deleted; otherwise it was reassigned
     */
    public record Gone(TopicPartition name, TopicId topicId, boolean deleted) {}

    /** A replica as it is now. */
    public record Replica(TopicImage topic, PartitionImage partition) {
        /** Its partition by name. */
        public TopicPartition name() {
            return new TopicPartition(topic.name(), partition.partition());
        }

        /** Its partition by topic id. */
        public TopicIdPartition id() {
            return new TopicIdPartition(topic.id(), partition.partition());
        }
    }

    /**
     * The changes from {@code older} to {@code newer}; {@link MetadataImage#EMPTY} is older than
     * any.
     */
    public static ImageDelta between(MetadataImage older, MetadataImage newer, int brokerId) {
        Replicas replicas = new Replicas(brokerId);
        for (TopicChange change : TopicChange.between(older, newer)) {
            TopicImage now = change.after();
            KeptImage.Returned returned =
                    now == null ? null : newer.kept().returned().get(now.id());
            if (now != null
                    && returned != null
                    && !returned.equals(older.kept().returned().get(now.id()))) {
                replicas.compare(new TopicChange(change.name(), change.before(), null));
                replicas.compare(new TopicChange(change.name(), null, now));
            } else {
                replicas.compare(change);
            }
        }
        replicas.gone.sort(Comparator.comparing(Gone::name));
        replicas.changed.sort(Comparator.comparing(Replica::name));
        return new ImageDelta(
                replicas.gone, replicas.changed, brokers(older.brokers(), newer.brokers()));
    }

    private static List<Integer> brokers(
            Map<Integer, BrokerImage> older, Map<Integer, BrokerImage> newer) {
        Set<Integer> ids = new HashSet<>(older.keySet());
        ids.addAll(newer.keySet());
        return ids.stream()
                .filter(id -> !Objects.equals(older.get(id), newer.get(id)))
                .sorted()
                .toList();
    }

    /** Collects the replicas of one broker. */
    private static final class Replicas {
        private final int brokerId;
        private final List<Gone> gone = new ArrayList<>();
        private final List<Replica> changed = new ArrayList<>();

        Replicas(int brokerId) {
            this.brokerId = brokerId;
        }

        void compare(TopicChange change) {
            TopicImage before = change.before();
            TopicImage now = change.after();
            if (before != null && now != null) {
                compare(before, now);
            } else if (now != null) {
                now.partitions().forEach(partition -> addChanged(now, partition));
            } else if (before != null) {
                before.partitions().forEach(partition -> addGone(before, partition, true));
            }
        }

        private void compare(TopicImage before, TopicImage now) {
            boolean configured = !before.isConfiguredAs(now);
            for (PartitionImage partition : now.partitions()) {
                int index = partition.partition();
                PartitionImage old =
                        index < before.partitions().size() ? before.partitions().get(index) : null;
                if (configured || !partition.equals(old)) {
                    addChanged(now, partition);
                }
                if (old != null && !partition.replicas().contains(brokerId)) {
                    addGone(before, old, false);
                }
            }
        }

        private void addChanged(TopicImage topic, PartitionImage partition) {
            if (partition.replicas().contains(brokerId)) {
                changed.add(new Replica(topic, partition));
            }
        }

        private void addGone(TopicImage topic, PartitionImage partition, boolean deleted) {
            if (partition.replicas().contains(brokerId)) {
                gone.add(
                        new Gone(
                                new TopicPartition(topic.name(), partition.partition()),
                                topic.id(),
                                deleted));
            }
        }
    }
}

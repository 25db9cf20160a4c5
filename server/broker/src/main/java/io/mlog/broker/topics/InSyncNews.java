package io.mlog.broker.topics;

import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which followers have left the ISRs of the partitions that this broker leads, and which are
 * in sync again: one line for each broker and image, however many partitions it concerns.
 */
final class InSyncNews {
    private static final Logger LOG = LoggerFactory.getLogger(InSyncNews.class);

    /** Most partitions named in a line. */
    private static final int NAMED = 5;

    private final Map<Integer, List<TopicPartition>> left = new TreeMap<>();
    private final Map<Integer, List<TopicPartition>> joined = new TreeMap<>();

    private InSyncNews() {}

    /** Logs the changes since {@code before}. */
    static void tell(MetadataImage before, ImageDelta delta, int self) {
        InSyncNews news = new InSyncNews();
        for (ImageDelta.Replica replica : delta.changed()) {
            if (replica.partition().leader() == self) {
                before.topic(replica.topic().id())
                        .filter(topic ->
                                replica.partition().partition() < topic.partitions().size())
                        .ifPresent(topic ->
                                news.compare(
                                        replica.name(),
                                        topic.partitions().get(replica.partition().partition()),
                                        replica.partition()));
            }
        }
        news.left.forEach(
                (broker, names) -> LOG.warn("broker {} left the ISR of {}", broker, some(names)));
        news.joined.forEach(
                (broker, names) -> LOG.info("broker {} joined the ISR of {}", broker, some(names)));
    }

    private void compare(TopicPartition name, PartitionImage before, PartitionImage now) {
        if (before.isr().equals(now.isr())) {
            return;
        }
        // A replica that a reassignment has removed is no reason for a warning.
        add(left, name, before.isr().stream().filter(now.replicas()::contains).toList(), now.isr());
        add(joined, name, now.isr(), before.isr());
    }

    private static void add(
            Map<Integer, List<TopicPartition>> news,
            TopicPartition name,
            List<Integer> those,
            List<Integer> others) {
        Set<Integer> only = new HashSet<>(those);
        others.forEach(only::remove);
        only.forEach(broker -> news.computeIfAbsent(broker, first -> new ArrayList<>()).add(name));
    }

    private static String some(List<TopicPartition> names) {
        String first = names.stream().limit(NAMED).toList().toString();
        return names.size() <= NAMED
                ? first
                : "%d partitions, such as %s".formatted(names.size(), first);
    }
}

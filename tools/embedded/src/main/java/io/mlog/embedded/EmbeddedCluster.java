package io.mlog.embedded;

import io.mlog.broker.life.ClusterInMemory;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The brokers of a test, one or several, and what their metadata says about partitions. Made by
 * reflection from outside its class loader, and called by the names of its public methods: see
 * {@code ClusterEngine} of {@code mlog-test}. Any thread.
 */
public final class EmbeddedCluster {
    /** Of the heap, what the brokers together may fill with records. */
    private static final int PART_OF_HEAP = 4;

    /** Longer than a partition waits for missing replicas before it elects without them. */
    private static final long WAIT_SECONDS = 30;

    private static final long LOOK_MS = 5;

    private final ClusterInMemory cluster = new ClusterInMemory();
    private final List<EmbeddedBroker> brokers = new ArrayList<>();

    /**
     * Brokers that have not started. Their first starts are to be in the order of their ids.
     *
     * @param firstPort that of broker 1, which those of the others follow; 0 takes free ones
     * @param settings of every broker, by name
     */
    public EmbeddedCluster(int size, int firstPort, Map<String, String> settings) {
        long mostBytes = Runtime.getRuntime().maxMemory() / PART_OF_HEAP / size;
        for (int id = 1; id <= size; id++) {
            int port = firstPort == 0 ? 0 : firstPort + id - 1;
            brokers.add(new EmbeddedBroker(cluster, id, port, settings, mostBytes));
        }
    }

    /** The broker with that id, from 1. */
    public EmbeddedBroker broker(int id) {
        return brokers.get(id - 1);
    }

    /** The id of the running broker that leads the partition; waits for an election. */
    public int leaderOf(String topic, int partition) {
        MetadataImage led = await(image -> whyNotLed(topic, partition(image, topic, partition)));
        return partition(led, topic, partition).leader();
    }

    private static PartitionImage partition(MetadataImage image, String topic, int partition) {
        Optional<TopicImage> found = image.topic(topic);
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "topic '%s' does not exist: create it at startup, or produce to it first"
                            .formatted(topic));
        }
        List<PartitionImage> all = found.get().partitions();
        if (partition < 0 || partition >= all.size()) {
            throw new IllegalArgumentException(
                    "topic '%s' has no partition %d: the highest partition number is %d"
                            .formatted(topic, partition, all.size() - 1));
        }
        return all.get(partition);
    }

    private Optional<String> whyNotLed(String topic, PartitionImage partition) {
        if (running(partition.replicas()).contains(partition.leader())) {
            return Optional.empty();
        }
        String why =
                "partition %d of '%s' has no leader: restart its last in-sync replicas, %s"
                        .formatted(partition.partition(), topic, partition.lastSet());
        if (running(partition.replicas()).isEmpty()) {
            throw new IllegalStateException(why);
        }
        return Optional.of(why);
    }

    /** Waits until the replicas on running brokers, and no others, are led and in sync. */
    public void awaitInSync() {
        await(this::whyNotInSync);
    }

    private Optional<String> whyNotInSync(MetadataImage image) {
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                Optional<String> why = whyNotInSync(topic.name(), partition);
                if (why.isPresent()) {
                    return why;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> whyNotInSync(String topic, PartitionImage partition) {
        List<Integer> running = running(partition.replicas());
        if (running.isEmpty() || (partition.hasLeader() && partition.isr().equals(running))) {
            return Optional.empty();
        }
        String behind =
                "partition %d of '%s' has the ISR %s, but its running replicas are %s: check the log() of these brokers"
                        .formatted(partition.partition(), topic, partition.isr(), running);
        return Optional.of(whyNotLed(topic, partition).orElse(behind));
    }

    private List<Integer> running(List<Integer> ids) {
        return ids.stream().filter(id -> broker(id).isRunning()).toList();
    }

    /** The first image that nothing is wrong with, once the running brokers tell it to clients. */
    private MetadataImage await(Function<MetadataImage, Optional<String>> whyNot) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        while (true) {
            MetadataImage image = cluster.image();
            Optional<String> why = whyNot.apply(image);
            if (why.isEmpty()) {
                brokers.forEach(EmbeddedBroker::catchUp);
                return image;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "timed out after %d s: %s".formatted(WAIT_SECONDS, why.get()));
            }
            try {
                Thread.sleep(LOOK_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting: " + why.get(), e);
            }
        }
    }
}

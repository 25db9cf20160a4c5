package io.mlog.cli.bench;

import io.mlog.cli.terminal.Failure;
import io.mlog.model.KeyPartitioner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DeleteConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Prepares the topic of a run, and removes what the run has left. One thread; blocks. */
final class BenchTopic implements AutoCloseable {
    private static final long RETRY_MS = 100;
    private static final int CLEAN_UP_MS = 5000;

    private final Admin admin;
    private final String name;

    BenchTopic(Map<String, String> properties, String name) {
        this.admin = Admin.create(new HashMap<>(properties));
        this.name = name;
    }

    /** Creates the topic unless it exists; returns whether it did. */
    boolean create(NewTopic wanted) throws ExecutionException, InterruptedException {
        try {
            partitionCount();
            return false;
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                throw e;
            }
        }
        try {
            admin.createTopics(List.of(wanted)).all().get();
        } catch (ExecutionException e) {
            // A retry after a lost response finds the topic that the first request has created.
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
        return true;
    }

    private int partitionCount() throws ExecutionException, InterruptedException {
        return admin.describeTopics(List.of(name)).allTopicNames().get().values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    /** The topic's {@code key.partitioner}; ANY on Kafka, or if the configs cannot be read. */
    KeyPartitioner partitioner() throws InterruptedException {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        try {
            Config configs = admin.describeConfigs(List.of(topic)).all().get().get(topic);
            ConfigEntry entry = configs == null ? null : configs.get("key.partitioner");
            return KeyPartitioner.of(entry == null ? "" : String.valueOf(entry.value()));
        } catch (ExecutionException notPermitted) {
            // A broker that rejects a key names the partitioner in its error.
            return KeyPartitioner.ANY;
        }
    }

    /** The end offset of each partition. Waits until a new topic's leaders respond. */
    List<Long> endOffsets(Duration timeout) throws ExecutionException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return endOffsets();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)
                        || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MS);
            }
        }
    }

    private List<Long> endOffsets() throws ExecutionException, InterruptedException {
        List<TopicPartition> partitions =
                IntStream.range(0, partitionCount())
                        .mapToObj(index -> new TopicPartition(name, index))
                        .toList();
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        partitions.forEach(partition -> wanted.put(partition, OffsetSpec.latest()));
        ListOffsetsResult found = admin.listOffsets(wanted);
        List<Long> offsets = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            offsets.add(found.partitionResult(partition).get().offset());
        }
        return offsets;
    }

    /** Deletes the topic; a failure goes to {@code notices}. */
    void delete(Consumer<String> notices) throws InterruptedException {
        try {
            admin.deleteTopics(List.of(name), new DeleteTopicsOptions().timeoutMs(CLEAN_UP_MS))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            notices.accept("the topic %s was not deleted: %s".formatted(name, Failure.describe(e)));
        }
    }

    /** Deletes a group if it can. A group that remains expires with its offsets. */
    void deleteGroup(String group) throws InterruptedException {
        try {
            admin.deleteConsumerGroups(
                            List.of(group),
                            new DeleteConsumerGroupsOptions().timeoutMs(CLEAN_UP_MS))
                    .all()
                    .get();
        } catch (ExecutionException notPermittedOrNotEmpty) {
            // Nothing depends on the deletion.
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

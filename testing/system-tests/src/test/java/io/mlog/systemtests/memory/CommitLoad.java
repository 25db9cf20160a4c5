package io.mlog.systemtests.memory;

import io.mlog.systemtests.harness.KafkaClients;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.TopicExistsException;

/** How many groups of a load were accepted, and how many were rejected at the memory limit. */
public record CommitLoad(int accepted, int rejected) {
    static final String TOPIC = "committed";
    static final int PARTITIONS = 50;
    private static final int IN_FLIGHT = 32;

    /** Commits an offset in every partition for each of so many groups; other errors are thrown. */
    static CommitLoad run(String address, String prefix, int groups, String metadata)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition(TOPIC, partition), new OffsetAndMetadata(1, metadata));
        }
        int rejected = 0;
        try (Admin admin = KafkaClients.admin(address)) {
            createTopic(admin);
            Deque<Future<Void>> sent = new ArrayDeque<>();
            for (int group = 0; group < groups || !sent.isEmpty(); group++) {
                if (group < groups) {
                    sent.addLast(admin.alterConsumerGroupOffsets(prefix + group, offsets).all());
                }
                if (group >= groups || sent.size() == IN_FLIGHT) {
                    rejected +=
                            fails(sent.removeFirst(), InvalidCommitOffsetSizeException.class)
                                    ? 1
                                    : 0;
                }
            }
        }
        return new CommitLoad(groups - rejected, rejected);
    }

    private static void createTopic(Admin admin) throws ExecutionException, InterruptedException {
        NewTopic topic = new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty());
        fails(admin.createTopics(List.of(topic)).all(), TopicExistsException.class);
    }

    private static boolean fails(Future<Void> result, Class<? extends Exception> expected)
            throws ExecutionException, InterruptedException {
        try {
            result.get();
            return false;
        } catch (ExecutionException e) {
            if (expected.isInstance(e.getCause())) {
                return true;
            }
            throw e;
        }
    }
}

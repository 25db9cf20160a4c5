package io.mlog.systemtests.chaos;

import io.mlog.model.TopicId;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.Ledger.Sent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.TopicExistsException;

/** The user creates topics, and changes their partitions, configs and log start offsets. */
record UserChanges(UserState state) {
    static final int MAX_PARTITIONS = 4;

    /** Small enough for retention and compaction to find closed segments. */
    private static final int SEGMENT_BYTES = 8192;

    private static final int RETENTION_MS = 20_000;

    /** A third of the topics have a retention limit from their start. */
    UserTopic create(String name) {
        boolean limited = state.random.nextInt(3) == 0;
        Map<String, String> configs = new HashMap<>();
        configs.put("segment.bytes", Integer.toString(SEGMENT_BYTES));
        if (limited) {
            configs.put("retention.ms", Integer.toString(RETENTION_MS));
        }
        var request =
                new NewTopic(name, Optional.of(1 + state.random.nextInt(2)), Optional.empty())
                        .configs(configs);
        state.retry(
                "the creation of " + name,
                () ->
                        awaitUnless(
                                state.kafka.createTopics(List.of(request)).all(),
                                TopicExistsException.class));
        // A producer may have created the name first, with other partitions and no limit.
        UserTopic topic = describe(name);
        topic.retentionMs = limited ? RETENTION_MS : -1;
        state.live.add(topic);
        state.log("created %s with %s".formatted(topic, configs));
        return topic;
    }

    /** Returns the topic that has this name now, as if it were empty. */
    UserTopic describe(String name) {
        return state.retry(
                "the ID of " + name,
                () -> {
                    var response = state.kafka.describeTopics(List.of(name));
                    TopicDescription found = response.allTopicNames().get().get(name);
                    TopicId id = UserState.idOf(found.topicId());
                    if (state.deleted.stream().anyMatch(topic -> topic.id.equals(id))) {
                        throw new IllegalStateException("a broker still has the deleted " + name);
                    }
                    return new UserTopic(name, id, found.partitions().size());
                });
    }

    void addPartition(UserTopic topic) {
        int total = topic.ledgers.size() + 1;
        state.log("%s gets %d partitions".formatted(topic.name, total));
        var request = Map.of(topic.name, NewPartitions.increaseTo(total));
        state.retry(
                "a partition for " + topic,
                () ->
                        awaitUnless(
                                state.kafka.createPartitions(request).all(),
                                InvalidPartitionsException.class));
        topic.growTo(total);
    }

    /** Limits a topic that has no limit, by time or by size. */
    void shortenRetention(UserTopic topic) {
        endDeduplication(topic);
        topic.shortenedAt = state.diskFaults.get();
        topic.shortened = true;
        topic.returnedAt = OptionalLong.empty();
        if (state.random.nextBoolean()) {
            topic.retentionMs = 1000;
            alter(topic, "retention.ms=" + topic.retentionMs);
        } else {
            topic.retentionBytes = SEGMENT_BYTES;
            alter(topic, "retention.bytes=" + topic.retentionBytes);
        }
    }

    void removeRetentionLimit(UserTopic topic) {
        alter(topic, "retention.ms=-1 --config retention.bytes=-1");
        topic.expire(state);
        topic.retentionMs = -1;
        topic.retentionBytes = -1;
    }

    void compact(UserTopic topic) {
        endDeduplication(topic);
        topic.ledgers.forEach(ledger -> ledger.compacted = true);
        alter(topic, "cleanup.policy=compact,delete");
    }

    /** The window would keep every record from retention and compaction. */
    private void endDeduplication(UserTopic topic) {
        if (topic.deduplicates) {
            topic.deduplicates = false;
            topic.withIds.clear();
            alter(topic, "deduplication.window.ms=0");
        }
    }

    void tier(UserTopic topic) {
        topic.tiered = true;
        alter(topic, "remote.storage.enable=true --config local.retention.ms=1000");
    }

    void deleteRecords(UserTopic topic) {
        int partition = state.random.nextInt(topic.ledgers.size());
        Ledger ledger = topic.ledgers.get(partition);
        Optional<Sent> first = state.pick(ledger.required(), _ -> true);
        if (first.isEmpty()) {
            return;
        }
        long offset = first.get().offset;
        state.log(
                "deleting the records of %s-%d before %d".formatted(topic.name, partition, offset));
        var request =
                Map.of(
                        new TopicPartition(topic.name, partition),
                        RecordsToDelete.beforeOffset(offset));
        state.retry(
                "DeleteRecords in " + topic, () -> state.kafka.deleteRecords(request).all().get());
        ledger.matching(sent -> sent.offset < offset)
                .forEach(sent -> sent.remove(sent.offset < 0 ? Removal.POSSIBLE : Removal.CERTAIN));
    }

    private void alter(UserTopic topic, String config) {
        state.command("topic alter %s --yes --config %s".formatted(topic.name, config));
    }

    /** Waits for a request, and ignores the error that says an earlier attempt has succeeded. */
    static boolean awaitUnless(KafkaFuture<?> response, Class<? extends Exception> repeated)
            throws ExecutionException, InterruptedException {
        try {
            response.get();
        } catch (ExecutionException e) {
            if (!repeated.isInstance(e.getCause())) {
                throw e;
            }
        }
        return true;
    }
}

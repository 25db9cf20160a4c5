package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.chaos.Ledger.Read;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.Ledger.Sent;
import io.mlog.systemtests.chaos.UserState.WrongResponse;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The user's readers: a plain consumer, a consumer group and queues. A missing record is read
 * again, because an isolated broker serves an older state. Every other violation is final.
 */
record UserReads(UserState state, UserWrites writes) {
    private static final String GROUP = "readers";
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration READ_LIMIT = Duration.ofSeconds(20);

    /** Reads the whole topic, and leaves an open transaction open. */
    void verify(UserTopic topic) {
        state.log("reading %s".formatted(topic.name));
        state.retry("the records of " + topic, () -> require(topic, read(topic), Removal.NONE));
    }

    /** Reads all partitions from their start. */
    List<Read> read(UserTopic topic) throws Exception {
        try (var consumer = consumer()) {
            consumer.assign(topic.partitions());
            consumer.seekToBeginning(topic.partitions());
            return readToEnd(consumer, topic, Map.of());
        }
    }

    /** Throws {@link WrongResponse} if an older state could explain every violation. */
    boolean require(UserTopic topic, List<Read> reads, Removal required) {
        topic.expire(state);
        for (int partition = 0; partition < reads.size(); partition++) {
            List<Violation> found =
                    topic.ledgers.get(partition).check(reads.get(partition), required);
            String where = "partition %d of %s".formatted(partition, topic);
            assertThat(found).as(where).allMatch(UserReads::mayBeStale);
            if (!found.isEmpty()) {
                throw new WrongResponse(where + ": " + found);
            }
        }
        return true;
    }

    private static boolean mayBeStale(Violation violation) {
        return violation.kind() == Violation.Kind.LOST
                || violation.kind() == Violation.Kind.INVENTED;
    }

    /** Continues at the group's offsets, and commits the end of each partition. */
    void consume(UserTopic topic) {
        writes.endTransaction(true);
        state.log("consuming %s".formatted(topic.name));
        Map<TopicPartition, OffsetAndMetadata> ends =
                state.retry("the group's records of " + topic, () -> readAsGroup(topic));
        state.retry(
                "a commit for " + topic,
                () -> {
                    try (var consumer = consumer()) {
                        consumer.commitSync(ends);
                        return true;
                    }
                });
        ends.forEach((partition, end) ->
                topic.ledgers.get(partition.partition()).committed = end.offset());
    }

    private Map<TopicPartition, OffsetAndMetadata> readAsGroup(UserTopic topic) throws Exception {
        try (var consumer = consumer()) {
            consumer.assign(topic.partitions());
            var offsets = consumer.committed(Set.copyOf(topic.partitions()));
            Map<TopicPartition, Long> starts = new HashMap<>();
            for (TopicPartition partition : topic.partitions()) {
                OffsetAndMetadata offset = offsets.get(partition);
                long actual = offset == null ? -1 : offset.offset();
                long expected = topic.ledgers.get(partition.partition()).committed;
                if (actual != expected) {
                    throw new WrongResponse(
                            "the group has offset %d in %s, but committed %d"
                                    .formatted(actual, partition, expected));
                }
                starts.put(partition, actual);
            }
            List<Read> reads = readToEnd(consumer, topic, starts);
            require(topic, reads, Removal.NONE);
            return topic.partitions().stream()
                    .collect(
                            Collectors.toMap(
                                    partition -> partition,
                                    partition ->
                                            new OffsetAndMetadata(
                                                    reads.get(partition.partition()).end())));
        }
    }

    /** Moves the group to a record, in a topic without a retention limit. */
    void resetGroup(UserTopic topic) {
        int partition = state.random.nextInt(topic.ledgers.size());
        Ledger ledger = topic.ledgers.get(partition);
        Optional<Sent> record = state.pick(ledger.required(), _ -> true);
        if (record.isPresent()) {
            long offset = record.get().offset;
            String seek = "group seek %s --topic %s --partition %d --offset %d --yes";
            state.command(seek.formatted(GROUP, topic.name, partition, offset));
            ledger.committed = offset;
        }
    }

    /** Runs a worker until the topic's queue has delivered every committed record. */
    void work(UserTopic topic) {
        writes.endTransaction(true);
        if (topic.queue.isEmpty()) {
            String group = "workers-" + state.next();
            state.command("queue create %s --group %s".formatted(topic.name, group));
            topic.queue = Optional.of(group);
        }
        state.log("working through %s".formatted(topic.name));
        Map<String, Object> configs = Map.of("group.id", topic.queue.orElseThrow());
        state.retry(
                "the queue of " + topic,
                () -> {
                    try (var worker = KafkaClients.shareConsumer(addresses(), configs)) {
                        worker.subscribe(List.of(topic.name));
                        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
                        for (var left = undelivered(topic);
                                !left.isEmpty();
                                left = undelivered(topic)) {
                            if (System.nanoTime() - deadline > 0) {
                                throw new IllegalStateException("not delivered: " + left);
                            }
                            for (var job : worker.poll(POLL)) {
                                long id = UserWrites.idOf(job.value());
                                assertThat(
                                                topic.ledgers
                                                        .get(job.partition())
                                                        .deliver(job.offset(), id))
                                        .as("the queue of %s", topic)
                                        .isEmpty();
                            }
                        }
                        return true;
                    }
                });
    }

    private List<Sent> undelivered(UserTopic topic) {
        topic.expire(state);
        return topic.ledgers.stream()
                .flatMap(ledger -> ledger.required().stream())
                .filter(sent -> !sent.delivered)
                .toList();
    }

    /** Lets the topic's queue deliver everything again. */
    void resetQueue(UserTopic topic) {
        state.command(
                "group seek %s --topic %s --start --yes"
                        .formatted(topic.queue.orElseThrow(), topic.name));
        topic.records().forEach(sent -> sent.delivered = false);
    }

    /** Reads to the high watermark, which a transaction that nobody ends would prevent. */
    private List<Read> readToEnd(
            KafkaConsumer<byte[], byte[]> consumer,
            UserTopic topic,
            Map<TopicPartition, Long> starts)
            throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        topic.partitions().forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        var ends = state.kafka.listOffsets(latest);
        List<Read> reads = new ArrayList<>();
        for (TopicPartition partition : topic.partitions()) {
            long end = ends.partitionResult(partition).get().offset();
            long from = starts.getOrDefault(partition, 0L);
            reads.add(new Read(new TreeMap<>(), from, end, !writes.isInTransaction()));
        }
        long deadline = System.nanoTime() + READ_LIMIT.toNanos();
        for (TopicPartition partition : topic.partitions()) {
            long end = reads.get(partition.partition()).end();
            while (consumer.position(partition, READ_LIMIT) < end) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(
                            "%s is readable only up to offset %d of %d"
                                    .formatted(partition, consumer.position(partition), end));
                }
                for (var record : consumer.poll(POLL)) {
                    long id = UserWrites.idOf(record.value());
                    reads.get(record.partition()).ids().put(record.offset(), id);
                }
            }
        }
        return reads;
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        return KafkaClients.consumer(
                addresses(),
                Map.of(
                        "group.id",
                        GROUP,
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "allow.auto.create.topics",
                        false,
                        "fetch.max.wait.ms",
                        10,
                        "isolation.level",
                        writes.isInTransaction() ? "read_uncommitted" : "read_committed"));
    }

    private String addresses() {
        return state.cluster.addresses();
    }
}

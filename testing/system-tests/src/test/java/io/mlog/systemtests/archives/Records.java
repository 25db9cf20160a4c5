package io.mlog.systemtests.archives;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;

import io.mlog.systemtests.harness.KafkaClients;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Reads the records of topics, and describes them as lines of {@link Contents}. */
final class Records {
    /** A search would find the first transaction marker, which has the brokers' later time. */
    private static final Set<String> WITH_MARKERS = Set.of("history", "payments");

    private Records() {}

    /** The log start offset and the records of each partition, and a search by timestamp. */
    static List<String> describe(String address, Collection<String> topics) {
        List<String> lines = new ArrayList<>();
        try (var consumer = consumer(address, "read_uncommitted")) {
            List<TopicPartition> partitions = partitions(consumer, topics);
            List<ConsumerRecord<byte[], byte[]>> all = new ArrayList<>();
            KafkaClients.readToEnd(consumer, partitions, all::add);
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
            for (TopicPartition partition : partitions) {
                lines.add("log start %s %d".formatted(partition, starts.get(partition)));
                var records = all.stream().filter(each -> partition.equals(of(each))).toList();
                records.forEach(record -> lines.add(line(record)));
                if (!records.isEmpty() && !WITH_MARKERS.contains(partition.topic())) {
                    long timestamp = records.get(records.size() / 2).timestamp();
                    var found = consumer.offsetsForTimes(Map.of(partition, timestamp));
                    lines.add(
                            "search %s %d for timestamp %d"
                                    .formatted(
                                            partition, found.get(partition).offset(), timestamp));
                }
            }
        }
        return lines;
    }

    /** The records that a consumer with {@code read_committed} gets. */
    static List<String> describeCommitted(String address, String topic) {
        List<String> lines = new ArrayList<>();
        try (var consumer = consumer(address, "read_committed")) {
            KafkaClients.readToEnd(
                    consumer,
                    partitions(consumer, List.of(topic)),
                    record ->
                            lines.add(committedLine(of(record), record.offset(), record.value())));
        }
        return lines;
    }

    static String committedLine(TopicPartition partition, long offset, byte[] value) {
        return "read_committed %s %d %s".formatted(partition, offset, text(value));
    }

    private static String line(ConsumerRecord<byte[], byte[]> record) {
        return line(
                of(record),
                record.offset(),
                record.timestamp(),
                record.key(),
                record.value(),
                record.headers());
    }

    static String line(
            TopicPartition partition,
            long offset,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Headers headers) {
        return "record %s %d timestamp=%d key=%s value=%s headers=%s"
                .formatted(
                        partition,
                        offset,
                        timestamp,
                        text(key),
                        text(value),
                        Stream.of(headers.toArray())
                                .map(header -> header.key() + ":" + text(header.value()))
                                .toList());
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : '"' + new String(bytes, UTF_8) + '"';
    }

    private static TopicPartition of(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    private static List<TopicPartition> partitions(
            KafkaConsumer<?, ?> consumer, Collection<String> topics) {
        return topics.stream()
                .flatMap(topic -> consumer.partitionsFor(topic).stream())
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .sorted(comparing(TopicPartition::toString))
                .toList();
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String address, String isolation) {
        return KafkaClients.consumer(
                address,
                Map.of(
                        "isolation.level",
                        isolation,
                        "fetch.max.wait.ms",
                        10,
                        "allow.auto.create.topics",
                        false));
    }
}

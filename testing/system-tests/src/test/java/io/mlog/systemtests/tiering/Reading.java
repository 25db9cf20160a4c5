package io.mlog.systemtests.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads a partition with Kafka's consumer. An offset that is out of range is an error. */
final class Reading {
    static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");

    private Reading() {}

    static KafkaConsumer<byte[], byte[]> consumer(
            String addresses, TieredTopic topic, long from, Map<String, Object> more) {
        Map<String, Object> settings =
                new HashMap<>(Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 50));
        settings.putAll(more);
        KafkaConsumer<byte[], byte[]> consumer = KafkaClients.consumer(addresses, settings);
        consumer.assign(List.of(topic.partition()));
        consumer.seek(topic.partition(), from);
        return consumer;
    }

    /** Reads until the consumer's position is at least {@code end}. */
    static void until(
            KafkaConsumer<byte[], byte[]> consumer,
            long end,
            Consumer<ConsumerRecord<byte[], byte[]>> sink) {
        TopicPartition partition = consumer.assignment().iterator().next();
        long position = -1;
        long deadline = 0;
        while (consumer.position(partition) < end) {
            if (consumer.position(partition) > position) {
                position = consumer.position(partition);
                deadline = System.nanoTime() + TieredTopic.LIMIT.toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(
                        "the consumer of %s is stalled at offset %d of %d"
                                .formatted(partition, position, end));
            }
            consumer.poll(Duration.ofMillis(50)).forEach(sink);
        }
    }

    /** One line for each record from an offset to the present end. */
    static List<String> lines(
            String addresses, TieredTopic topic, long from, Map<String, Object> more) {
        List<String> lines = new ArrayList<>();
        try (var consumer = consumer(addresses, topic, from, more)) {
            long end = consumer.endOffsets(consumer.assignment()).values().iterator().next();
            until(consumer, end, record -> lines.add(line(record)));
        }
        return lines;
    }

    static String line(ConsumerRecord<byte[], byte[]> record) {
        return "%d %d %s %08x"
                .formatted(
                        record.offset(),
                        record.timestamp(),
                        new String(record.key(), UTF_8),
                        Arrays.hashCode(record.value()));
    }
}

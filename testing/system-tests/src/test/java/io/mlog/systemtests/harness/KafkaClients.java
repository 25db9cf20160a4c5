package io.mlog.systemtests.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The official Java clients of Apache Kafka with their default settings, unless a test says more.
 */
public final class KafkaClients {
    private static final Duration READ_LIMIT = Duration.ofMinutes(3);

    private KafkaClients() {}

    public static KafkaProducer<byte[], byte[]> producer(String address, Map<String, Object> more) {

        return new KafkaProducer<>(
                settings(address, more), new ByteArraySerializer(), new ByteArraySerializer());
    }

    public static KafkaConsumer<byte[], byte[]> consumer(String address, Map<String, Object> more) {

        return new KafkaConsumer<>(
                settings(address, more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public static KafkaShareConsumer<byte[], byte[]> shareConsumer(
            String address, Map<String, Object> more) {
        return new KafkaShareConsumer<>(
                settings(address, more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public static Admin admin(String address) {
        return Admin.create(settings(address, Map.of()));
    }

    /**
     * For requests that create hundreds of partitions. By default, the client repeats a request
     * after 30 s, and then fails because the topic exists.
     */
    public static Admin patientAdmin(String address) {
        return Admin.create(
                settings(
                        address,
                        Map.of("request.timeout.ms", 240_000, "default.api.timeout.ms", 240_000)));
    }

    private static Map<String, Object> settings(String address, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(Logins.forKafka(address));
        settings.putAll(more);
        settings.put("bootstrap.servers", address);
        return settings;
    }

    /**
     * Hands over every value of partition 0 from its beginning to the end it has when this is
     * called, in order.
     */
    public static void readAll(String address, String topic, Consumer<byte[]> sink) {
        readAll(address, topic, 0, sink);
    }

    /** The same of another partition. */
    public static void readAll(String address, String topic, int number, Consumer<byte[]> sink) {
        readAll(address, new TopicPartition(topic, number), Map.of(), sink);
    }

    private static void readAll(
            String address,
            TopicPartition partition,
            Map<String, Object> settings,
            Consumer<byte[]> sink) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(address, settings)) {
            readToEnd(consumer, List.of(partition), record -> sink.accept(record.value()));
        }
    }

    /**
     * Hands over the records of all partitions of a topic, which is not created if it is missing.
     */
    public static void readRecords(
            String address, String topic, Consumer<ConsumerRecord<byte[], byte[]>> sink) {
        Map<String, Object> settings =
                Map.of("fetch.max.wait.ms", 10, "allow.auto.create.topics", false);
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(address, settings)) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(info -> new TopicPartition(topic, info.partition()))
                            .toList();
            readToEnd(consumer, partitions, sink);
        }
    }

    /** Hands over the records of these partitions, up to the ends that the consumer sees now. */
    public static void readToEnd(
            KafkaConsumer<byte[], byte[]> consumer,
            Collection<TopicPartition> partitions,
            Consumer<ConsumerRecord<byte[], byte[]>> sink) {
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        long deadline = System.nanoTime() + READ_LIMIT.toNanos();
        for (TopicPartition partition : partitions) {
            long end = ends.getOrDefault(partition, 0L);
            while (consumer.position(partition) < end) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError(
                            "read up to offset %d of %d of %s within %s"
                                    .formatted(
                                            consumer.position(partition),
                                            end,
                                            partition,
                                            READ_LIMIT));
                }
                consumer.poll(Duration.ofMillis(500)).forEach(sink);
            }
        }
    }

    /** Every value of every partition that has any, in order. */
    public static Map<TopicPartition, List<byte[]>> readEverything(String address) {
        Map<TopicPartition, List<byte[]>> values = new HashMap<>();
        // Its end waits for the last fetch, which finds nothing.
        Map<String, Object> promptly = Map.of("fetch.max.wait.ms", 10);
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(address, promptly)) {
            List<TopicPartition> partitions =
                    consumer.listTopics().values().stream()
                            .flatMap(List::stream)
                            .map(info -> new TopicPartition(info.topic(), info.partition()))
                            .toList();
            readToEnd(
                    consumer,
                    partitions,
                    record ->
                            values.computeIfAbsent(
                                            new TopicPartition(record.topic(), record.partition()),
                                            _ -> new ArrayList<>())
                                    .add(record.value()));
        }
        return values;
    }

    /** The same as a list. */
    public static List<byte[]> readAll(String address, String topic) {
        List<byte[]> values = new ArrayList<>();
        readAll(address, topic, values::add);
        return values;
    }

    /** The same, by a consumer that tells its rack. */
    public static List<byte[]> readAll(String address, String topic, String rack) {
        List<byte[]> values = new ArrayList<>();
        readAll(address, new TopicPartition(topic, 0), Map.of("client.rack", rack), values::add);
        return values;
    }
}

package io.mlog.systemtests.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Kafka's clients around the topic {@code orders}, with the verbs of these tests. */
final class Shop implements AutoCloseable {
    static final String TOPIC = "orders";
    static final int PARTITIONS = 3;
    static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String GROUP = "readers";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);

    final Admin admin;
    private final String addresses;
    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();

    Shop(String addresses) {
        this.addresses = addresses;
        this.admin = KafkaClients.admin(addresses);
    }

    void createTopic(int replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) replicas))).all().get();
    }

    KafkaProducer<byte[], byte[]> producer(String id) {
        return producer(id, 600_000);
    }

    KafkaProducer<byte[], byte[]> producer(String id, int timeoutMs) {
        KafkaProducer<byte[], byte[]> producer =
                KafkaClients.producer(
                        addresses,
                        Map.of(
                                "transactional.id",
                                id,
                                "transaction.timeout.ms",
                                timeoutMs,
                                "max.block.ms",
                                LIMIT.toMillis()));
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    /** Begins a transaction that has {@code value} in every partition. */
    static KafkaProducer<byte[], byte[]> begin(KafkaProducer<byte[], byte[]> producer, String value)
            throws Exception {
        producer.beginTransaction();
        for (var sent :
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition ->
                                producer.send(
                                        new ProducerRecord<>(
                                                TOPIC, partition, null, value.getBytes(UTF_8))))
                        .toList()) {
            sent.get();
        }
        return producer;
    }

    void sendOffset(KafkaProducer<byte[], byte[]> producer, long offset) {
        try (var consumer = KafkaClients.consumer(addresses, Map.of("group.id", GROUP))) {
            producer.sendOffsetsToTransaction(
                    Map.of(FIRST, new OffsetAndMetadata(offset)), consumer.groupMetadata());
        }
    }

    void commitOffset(String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(FIRST, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    long stableOffset() {
        return stableOffset(GROUP);
    }

    /** Waits until no transaction has offsets of the group. */
    long stableOffset(String group) {
        try (var consumer = KafkaClients.consumer(addresses, Map.of("group.id", group))) {
            return Objects.requireNonNull(consumer.committed(Set.of(FIRST), LIMIT).get(FIRST))
                    .offset();
        }
    }

    /** Every partition has these committed values, once its last one can be read. */
    void assertCommitted(String... values) {
        try (var consumer =
                KafkaClients.consumer(
                        addresses,
                        Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 50))) {
            for (int index = 0; index < PARTITIONS; index++) {
                TopicPartition partition = new TopicPartition(TOPIC, index);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                long end = Collections.max(consumer.endOffsets(List.of(partition), LIMIT).values());
                List<String> read = new ArrayList<>();
                Await.until(
                        LIMIT,
                        List.of(values) + " in " + partition,
                        () -> {
                            consumer.poll(Duration.ofMillis(50))
                                    .forEach(record -> read.add(new String(record.value(), UTF_8)));
                            return read.size() >= values.length
                                    && consumer.position(partition) >= end;
                        });
                assertThat(read).as(partition.toString()).containsExactly(values);
            }
        }
    }

    int leastInSync(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .flatMap(found -> found.partitions().stream())
                .mapToInt(partition -> partition.isr().size())
                .min()
                .orElse(0);
    }

    @Override
    public void close() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        admin.close(Duration.ZERO);
    }
}

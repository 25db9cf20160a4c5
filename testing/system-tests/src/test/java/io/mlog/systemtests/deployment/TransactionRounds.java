package io.mlog.systemtests.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A program with Kafka's Java clients; {@code transaction_rounds.py} does the same with librdkafka.
 * For each line of its input, it aborts one transaction and commits another on three partitions,
 * and prints what its consumer group then reads. Arguments: the address and the topic.
 */
final class TransactionRounds {
    private static final int PARTITIONS = 3;

    private TransactionRounds() {}

    public static void main(String[] arguments) throws Exception {
        String topic = arguments[1];
        try (var producer =
                        new KafkaProducer<>(
                                Map.of(
                                        "bootstrap.servers",
                                        arguments[0],
                                        "transactional.id",
                                        topic),
                                new StringSerializer(),
                                new StringSerializer());
                var consumer =
                        new KafkaConsumer<>(
                                Map.of(
                                        "bootstrap.servers",
                                        arguments[0],
                                        "group.id",
                                        topic,
                                        "isolation.level",
                                        "read_committed",
                                        "auto.offset.reset",
                                        "earliest"),
                                new StringDeserializer(),
                                new StringDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(topic));
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                write(producer, topic, "aborted");
                producer.abortTransaction();
                write(producer, topic, line);
                producer.commitTransaction();
                List<String> values = new ArrayList<>();
                while (values.size() < PARTITIONS) {
                    consumer.poll(Duration.ofSeconds(1))
                            .forEach(record -> values.add(record.value()));
                }
                consumer.commitSync();
                System.out.println("read " + String.join(" ", values));
            }
        }
    }

    private static void write(KafkaProducer<String, String> producer, String topic, String value) {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }
        producer.flush();
    }
}

package io.mlog.systemtests.harness;

import io.mlog.fixtures.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** An idle topic of one partition whose first records are deleted. */
public final class DeletedRecords {
    /** The log start offset after the deletion. */
    public static final long START = 100;

    private static final int RECORDS = 150;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private DeletedRecords() {}

    /** Creates the topic and writes its records. */
    public static void fill(String addresses, String topic, int replicas, String flush)
            throws Exception {
        try (Admin admin = KafkaClients.admin(addresses);
                KafkaProducer<byte[], byte[]> producer =
                        KafkaClients.producer(addresses, Map.of())) {
            NewTopic wanted =
                    new NewTopic(topic, 1, (short) replicas).configs(Map.of("flush", flush));
            admin.createTopics(List.of(wanted)).all().get();
            for (int i = 1; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[10]));
            }
            producer.send(new ProducerRecord<>(topic, new byte[10])).get();
        }
    }

    /** Returns when Kafka's admin client has the acknowledgement. */
    public static void delete(String addresses, String topic) throws Exception {
        try (Admin admin = KafkaClients.admin(addresses)) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition(topic, 0),
                                    RecordsToDelete.beforeOffset(START)))
                    .all()
                    .get();
        }
    }

    /** The log start offset of the replica on that port, as soon as it serves consumers. */
    public static long logStart(int port, String topic) {
        String[] response = {""};
        Await.until(
                LIMIT,
                "a read of " + topic + " at port " + port,
                () -> {
                    response[0] = fetch(port, topic);
                    return response[0].contains("FetchBatchResponse");
                });
        return JsonRpc.number(response[0], "logStartOffset").orElseThrow();
    }

    private static String fetch(int port, String topic) throws IOException {
        return JsonRpc.call(
                port,
                "{\"id\":1,\"type\":\"FetchBatch\",\"topic\":\"%s\",\"partition\":0,\"offset\":%d,\"maxCount\":1,\"maxWaitMs\":0,\"allowFollower\":true}"
                        .formatted(topic, START));
    }
}

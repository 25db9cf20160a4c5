package io.mlog.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A transaction of Kafka's producer is all or nothing, although one of its topics is deleted. */
@Timeout(300)
final class UndeletedTransactionsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int PARTITIONS = 3;

    @AutoClose private static TestCluster cluster;
    @AutoClose private static AdminClient admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory, 3);
        cluster.start();
        admin = AdminClient.connect(cluster.addresses().split(",", -1));
    }

    @Test
    void aTransactionContinuesAfterTheUndeletion() throws Exception {
        create("ledger");
        try (var producer = begin("continues")) {
            send(producer, "ledger", 0, "debit");
            send(producer, "ledger", 1, "fee");
            admin.deleteTopic("ledger");
            undelete("ledger", "ledger");
            send(producer, "ledger", 0, "credit");
            send(producer, "ledger", 2, "receipt");
            producer.commitTransaction();
        }

        assertThat(committed("ledger"))
                .containsExactlyInAnyOrder("debit", "fee", "credit", "receipt");
    }

    @Test
    void theMarkersReachBothTopicsThatHadTheName() throws Exception {
        create("orders");
        try (var producer = begin("replaced")) {
            send(producer, "orders", 0, "debit");
            send(producer, "orders", 1, "fee");
            admin.deleteTopic("orders");
            create("orders");
            cluster.awaitConverged();
            send(producer, "orders", 2, "credit");
            undelete("orders", "rescued");
            producer.commitTransaction();
        }

        assertThat(committed("rescued")).containsExactlyInAnyOrder("debit", "fee");
        assertThat(committed("orders")).containsExactly("credit");
    }

    @Test
    void outcomesWhileTheTopicIsDeletedOutlastLaterTransactionsAndARestart() throws Exception {
        create("debits");
        create("credits");
        try (var commits = begin("commits");
                var aborts = begin("aborts")) {
            send(commits, "debits", 0, "debit");
            send(commits, "credits", 0, "credit");
            send(aborts, "debits", 0, "void");
            admin.deleteTopic("debits");
            commits.commitTransaction();
            aborts.abortTransaction();
            commits.beginTransaction();
            send(commits, "credits", 0, "void");
            commits.abortTransaction();
        }
        for (int node : cluster.nodes()) {
            cluster.node(node).stop();
        }
        cluster.startAgain();

        undelete("debits", "debits");

        assertThat(committed("debits")).containsExactly("debit");
        assertThat(committed("credits")).containsExactly("credit");
    }

    private static void create(String topic) {
        admin.createTopic(topic, PARTITIONS, 3, Map.of());
    }

    private static KafkaProducer<byte[], byte[]> begin(String id) {
        var producer = KafkaClients.producer(cluster.addresses(), Map.of("transactional.id", id));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private static void send(
            KafkaProducer<byte[], byte[]> producer, String topic, int partition, String value)
            throws Exception {
        producer.send(new ProducerRecord<>(topic, partition, null, value.getBytes(UTF_8))).get();
    }

    private static void undelete(String topic, String name) {
        UndeleteTopic.Response plan =
                admin.deletedTopics().planUndelete(topic, Optional.empty(), Optional.of(name));
        Await.until(
                LIMIT,
                "leaders",
                () -> admin.deletedTopics().undelete(plan).waitingFor().isEmpty());
    }

    /** Reads up to the log end offsets, so a transaction that stays open fails the test. */
    private static List<String> committed(String topic) {
        List<String> values = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest");
        try (var all = KafkaClients.consumer(cluster.addresses(), Map.of());
                var consumer = KafkaClients.consumer(cluster.addresses(), settings)) {
            List<TopicPartition> partitions =
                    all.partitionsFor(topic).stream()
                            .map(each -> new TopicPartition(topic, each.partition()))
                            .toList();
            Map<TopicPartition, Long> ends = all.endOffsets(partitions);
            consumer.assign(partitions);
            Await.until(
                    LIMIT,
                    "the end of " + topic,
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(new String(record.value(), UTF_8)));
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        return values;
    }
}

package io.mlog.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's producers lose nothing to topics that are kept or undeleted. */
@Timeout(300)
class UndeletedProducersTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void aRunningProducerWritesUnderTheNewNameAndAnOpenTransactionStaysHidden(@TempDir Path data)
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(data)) {
            broker.start();
            try (Admin admin = KafkaClients.admin(broker.address());
                    var idempotent = KafkaClients.producer(broker.address(), Map.of());
                    var transactional =
                            KafkaClients.producer(
                                    broker.address(), Map.of("transactional.id", "shop"))) {
                create(admin, "orders");
                transactional.initTransactions();
                transactional.beginTransaction();
                send(transactional, "orders", "open".getBytes(UTF_8));
                send(idempotent, "orders", "before".getBytes(UTF_8));

                admin.deleteTopics(List.of("orders")).all().get();
                create(admin, "orders");
                send(idempotent, "orders", "meanwhile".getBytes(UTF_8));
                undelete(broker, "orders", "rescued");
                send(idempotent, "rescued", "after".getBytes(UTF_8));
                transactional.abortTransaction();

                assertThat(readCommitted(broker, "rescued", 2)).containsExactly("before", "after");
            }
        }
    }

    @Test
    void aDiskThatFillsWithKeptDataRejectsNoWrite(@TempDir Path data) throws Exception {
        try (BrokerProcess broker =
                BrokerProcess.in(data)
                        .disk("small:" + (40 << 20))
                        .flag("--flush-method", "files")) {
            broker.start();
            Map<String, Object> noRetries = Map.of("retries", 0, "enable.idempotence", false);
            try (Admin admin = KafkaClients.admin(broker.address());
                    var producer = KafkaClients.producer(broker.address(), noRetries)) {
                for (int topic = 0; topic < 10; topic++) {
                    create(admin, "t" + topic);
                    for (int i = 0; i < 10; i++) {
                        send(producer, "t" + topic, new byte[500_000]);
                    }
                    admin.deleteTopics(List.of("t" + topic)).all().get();
                }
            }

            // The headroom above the reserve is restored in the background.
            Await.until(
                    Duration.ofSeconds(60),
                    "at most four kept topics",
                    () -> data.toFile().list((_, name) -> name.endsWith(".kept")).length < 5);
        }
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, byte[] value)
            throws ExecutionException, InterruptedException {
        producer.send(new ProducerRecord<>(topic, value)).get();
    }

    private static void undelete(BrokerProcess broker, String topic, String name) throws Exception {
        Commands.run(
                        LIMIT,
                        Launch.bin("mlog", "topic", "undelete", topic)
                                .with("--as", name, "-b", broker.address()))
                .ok();
    }

    private static List<String> readCommitted(BrokerProcess broker, String topic, int count) {
        Map<String, Object> settings =
                Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest");
        List<String> values = new ArrayList<>();
        try (var consumer = KafkaClients.consumer(broker.address(), settings)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            // The transaction's own timeout, a minute, must not be what ends the wait.
            for (int polls = 0; polls < 30 && values.size() < count; polls++) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> values.add(new String(record.value(), UTF_8)));
            }
        }
        return values;
    }
}

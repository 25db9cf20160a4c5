package io.mlog.systemtests.readme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * With {@code --output json}, the commands still print the fields of the last release. The tests
 * create the state that no command can create, and {@link JsonTranscript} runs the commands.
 */
@Timeout(600)
final class JsonOutputTest {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String SCHEMA =
            "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"id\",\"type\":\"%s\"}]}";

    /** The Avro record {@code {"id":1}} with schema ID 1. */
    private static final byte[] DECODABLE = {0, 0, 0, 0, 1, 2};

    /** The same schema ID, followed by an incomplete number. */
    private static final byte[] UNDECODABLE = {0, 0, 0, 0, 1, -1};

    @TempDir private Path directory;

    @Test
    void commandsForOneBrokerKeepTheirFields() throws Exception {
        try (TestBroker broker = TestBroker.in(directory.resolve("data"))) {
            broker.start();
            Path segment = broker.dataDir().resolve("orders-0/00000000000000000000.log");
            var transcript =
                    new JsonTranscript(
                            Map.of(
                                    "SCHEMA_1", file("1.avsc", SCHEMA.formatted("int")),
                                    "SCHEMA_2", file("2.avsc", SCHEMA.formatted("long")),
                                    "INCOMPATIBLE", file("3.avsc", SCHEMA.formatted("string")),
                                    "PASSWORD", file("password", "the password of ann"),
                                    "BUNDLE", directory.resolve("bundle.zip").toString(),
                                    "BROKER", broker.address(),
                                    "DATA", broker.dataDir().toString(),
                                    "SEGMENT", segment.toString()));
            Launch mlog = mlogAt(broker);
            transcript.run("setup", mlog);
            produce(broker);
            transcript.run("records", mlog);
            runWithClients(transcript, broker);
            transcript.run("changes", mlog);
            transcript.run("access", mlog);
            transcript.run(
                    "contexts",
                    Launch.bin("mlog")
                            .env("XDG_CONFIG_HOME", directory.toString())
                            .env("MLOG_CONTEXT", ""));
            broker.stop();
            transcript.run("files", Launch.bin("mlog"));
            byte[] bytes = Files.readAllBytes(segment);
            bytes[bytes.length - 1] ^= 1;
            Files.write(segment, bytes);
            transcript.run("corrupt files", Launch.bin("mlog"));
        }
    }

    @Test
    void commandsForAClusterKeepTheirFields() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3)) {
            cluster.start();
            var transcript = new JsonTranscript(Map.of());
            transcript.run("cluster", mlogAt(cluster.node(1)));
            cluster.node(3).stop();
            transcript.run("cluster without node-3", mlogAt(cluster.node(1)));
        }
    }

    @Test
    void commandsForLinksAndBackupsKeepTheirFields() throws Exception {
        String store = "file://" + Files.createDirectory(directory.resolve("store"));
        try (TestBroker source = TestBroker.in(directory.resolve("source"));
                TestBroker target = TestBroker.in(directory.resolve("target"));
                TestBroker restored = TestBroker.in(directory.resolve("restored"))) {
            var transcript = new JsonTranscript(Map.of("SOURCE", source.address(), "STORE", store));
            source.start("--remote-store", store);
            target.start();
            transcript.run("source", mlogAt(source));
            produce(source);
            try (AdminClient admin = AdminClient.connect(source.address())) {
                admin.alterTopic("jobs", Map.of("remote.backup.enable", Optional.of("false")));
            }
            transcript.run("backup", mlogAt(source));
            transcript.run("link", mlogAt(target));
            transcript.run("fenced source", mlogAt(source));
            transcript.run("end of the link", mlogAt(target));
            source.stop();
            restored.start("--remote-store", store);
            transcript.run("restore", mlogAt(restored));
        }
    }

    /** Runs a section with a group member, a locked job, a dead letter and an open transaction. */
    private static void runWithClients(JsonTranscript transcript, TestBroker broker)
            throws Exception {
        String address = broker.address();
        Map<String, Object> member =
                Map.of(
                        "group.id", "billing",
                        "group.protocol", "consumer",
                        "group.instance.id", "first",
                        "auto.offset.reset", "earliest");
        Map<String, Object> sharing =
                Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit");
        Map<String, Object> transactional =
                Map.of("transactional.id", "till", "transaction.timeout.ms", 600_000);
        try (var consumer = KafkaClients.consumer(address, member);
                var worker = KafkaClients.shareConsumer(address, sharing);
                var producer = KafkaClients.producer(address, transactional)) {
            consumer.subscribe(List.of("orders"));
            Await.eventually(() -> !consumer.poll(POLL).isEmpty());
            consumer.commitSync();
            worker.subscribe(List.of("jobs"));
            Await.eventually(() -> {
                var jobs = worker.poll(POLL);
                jobs.forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
                return !jobs.isEmpty();
            });
            worker.commitSync();
            produceJob(broker);
            Await.eventually(() -> !worker.poll(POLL).isEmpty());
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", DECODABLE)).get();
            transcript.run("clients", mlogAt(broker));
        }
    }

    private static void produce(TestBroker broker) throws Exception {
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            for (byte[] bytes : List.of("text".getBytes(UTF_8), DECODABLE, UNDECODABLE)) {
                var record = new ProducerRecord<>("orders", bytes, bytes);
                record.headers().add("trace", bytes);
                producer.send(record).get();
            }
        }
        produceJob(broker);
    }

    private static void produceJob(TestBroker broker) throws Exception {
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            producer.send(new ProducerRecord<>("jobs", DECODABLE)).get();
        }
    }

    private String file(String name, String content) throws Exception {
        return Files.writeString(directory.resolve(name), content).toString();
    }

    private static Launch mlogAt(TestBroker broker) {
        return Launch.bin("mlog", "--bootstrap-server", broker.address());
    }
}

package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.client.DeletedTopics;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deleted topic comes back although brokers fail. The tests share three broker processes. */
final class UndeleteTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int PARTITIONS = 2;
    private static final int RECORDS_PER_PARTITION = 50;

    @AutoClose private static ClusterProcesses cluster;
    @AutoClose private static AdminClient admin;

    @AutoClose
    private final KafkaProducer<byte[], byte[]> producer =
            KafkaClients.producer(cluster.addresses(), Map.of());

    /** A record's value and its place in a topic. */
    private record Stored(int partition, long offset, String value) {
        static Stored of(ConsumerRecord<byte[], byte[]> record) {
            return new Stored(
                    record.partition(), record.offset(), new String(record.value(), UTF_8));
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = ClusterProcesses.in(directory, 3);
        cluster.start();
        admin = AdminClient.connect(cluster.addresses().split(",", -1));
    }

    @AfterEach
    void startKilledBrokers() throws Exception {
        cluster.startAgain(
                cluster.nodes().stream().filter(node -> !cluster.node(node).isRunning()).toList());
        cluster.awaitConverged();
    }

    @Test
    void aGroupContinuesInTheWrongTopicAfterItWasDeletedAndCreatedAgain() throws Exception {
        List<Stored> written = createWithRecords("orders");
        int formerLeader = cluster.leader(1, "orders");
        Map<String, Object> settings =
                Map.of(
                        "group.id",
                        "billing",
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "allow.auto.create.topics",
                        false);
        List<Stored> recreated;
        try (var billing = KafkaClients.consumer(cluster.addresses(), settings);
                var kafkaAdmin = KafkaClients.admin(cluster.addresses())) {
            billing.subscribe(List.of("orders"));
            poll(billing, "orders", written.size());
            billing.commitSync(
                    Map.of(
                            new TopicPartition("orders", 0), new OffsetAndMetadata(30),
                            new TopicPartition("orders", 1), new OffsetAndMetadata(40)));

            kafkaAdmin.deleteTopics(List.of("orders")).all().get();
            cluster.awaitConverged();
            assertThat(kafkaAdmin.listTopics().names().get()).doesNotContain("orders");
            Ran why = mlog("why", "topic", "orders");
            assertThat(why.exit()).isOne();
            assertThat(why.err()).contains("there is no topic", "mlog topic undelete orders");

            recreated = produce("orders", 1, 3);
            assertThat(recreated).map(Stored::offset).containsExactly(0L, 1L, 2L);
            String advice = mlog("why", "cluster").ok().out();
            assertThat(new Inspector(admin).findings("orders"))
                    .filteredOn(finding -> finding.cause().equals("DATA_KEPT"))
                    .singleElement()
                    .matches(finding -> finding.level().equals("note"));

            cluster.node(formerLeader).kill9();
            Matcher command = Pattern.compile("mlog (topic undelete orders [^.]+)").matcher(advice);
            assertThat(command.find()).as(advice).isTrue();
            assertThat(mlog(command.group(1).split(" ", -1)).ok().out())
                    .contains("undeleted orders as orders-undeleted");

            billing.subscribe(List.of("orders-undeleted"));
            assertThat(poll(billing, "orders-undeleted", 20 + 10))
                    .containsExactlyInAnyOrderElementsOf(
                            written.stream()
                                    .filter(it -> it.offset >= (it.partition == 0 ? 30 : 40))
                                    .toList());
        }
        assertRecords("orders-undeleted", written);
        Ran erasure = mlog("topic", "discard", "--all", "--set-aside", "--yes");
        assertThat(erasure.exit()).as("an erasure that could not ask a broker").isOne();
        assertThat(erasure.err()).contains("node-" + formerLeader + " may remain");

        List<Stored> appended = produce("orders-undeleted", PARTITIONS, 1);
        assertThat(appended).allMatch(record -> record.offset == RECORDS_PER_PARTITION);
        startKilledBrokers();
        assertRecords(
                "orders-undeleted", Stream.concat(written.stream(), appended.stream()).toList());
        assertRecords("orders", recreated);
    }

    /** Each topic is at another step when the controller is killed, so one failure tests all. */
    @Test
    void everyStepSurvivesTheControllerAndCanBeRepeated() throws Exception {
        List<String> unsent = List.of("deleted", "surveyed", "prepared");
        List<String> inFlight = List.of("abandoned", "submitted", "forwarded");
        List<String> undeleted = Stream.concat(unsent.stream(), inFlight.stream()).toList();
        List<String> discarded = List.of("discarding", "discarded-later");
        Map<String, List<Stored>> written = new HashMap<>();
        Map<String, TopicId> ids = new HashMap<>();
        for (String topic : Stream.concat(undeleted.stream(), discarded.stream()).toList()) {
            written.put(topic, createWithRecords(topic));
        }
        // The producer's metadata requests would create the topics again.
        producer.close();
        for (String topic : written.keySet()) {
            admin.deleteTopic(topic);
            ids.put(topic, entries(topic).getFirst().topicId());
        }
        cluster.awaitConverged();
        int controller = cluster.view().awaitController(LIMIT, 1);
        int other = controller % cluster.size() + 1;
        assertThat(files(ids.get("discarding"))).hasSize(PARTITIONS * cluster.size());

        assertThat(mlog("topic", "undelete", "surveyed", "--dry-run").ok().err()).isEmpty();
        for (int node : cluster.nodes()) {
            assertThat(JsonRpc.call(cluster.node(node).rpcPort(), prepare(ids.get("prepared"))))
                    .doesNotContain("rror");
        }
        send(other, undelete("abandoned")).close();
        try (RawConnection _ = send(controller, undelete("submitted"));
                RawConnection _ = send(other, undelete("forwarded"));
                RawConnection _ = send(controller, discard("discarding", ids.get("discarding")))) {
            Await.untilTransient(
                    LIMIT,
                    "the first undeletion in the metadata",
                    () -> entries("submitted").isEmpty() || entries("forwarded").isEmpty());
            cluster.node(controller).kill9();
        }
        cluster.awaitConvergedExceptIsrs();

        for (String topic : unsent) {
            assertThat(mlog("topic", "undelete", topic).ok().out())
                    .isEqualTo("undeleted " + topic + "\n");
        }
        // An undeletion that has chosen the log on the killed broker waits for that broker.
        for (String topic : inFlight) {
            Await.until(
                    LIMIT,
                    "the leaders of " + topic,
                    () ->
                            repeatUndeletion(topic).waitingFor().stream()
                                    .allMatch(reason -> reason.contains("node-" + controller)));
        }
        for (String topic : discarded) {
            assertThat(JsonRpc.call(cluster.node(other).rpcPort(), discard(topic, ids.get(topic))))
                    .doesNotContain("rror");
        }
        assertThat(admin.deletedTopics().list(Optional.of("discarded-later")).discards())
                .singleElement()
                .matches(pending -> pending.brokers().contains("node-" + controller));
        startKilledBrokers();

        for (String topic : undeleted) {
            assertThat(mlog("topic", "undelete", topic).ok().out())
                    .isEqualTo("already undeleted " + topic + "\n");
            assertRecords(topic, written.get(topic));
        }
        assertThat(admin.listTopics())
                .map(ListTopics.Topic::name)
                .filteredOn(name -> !name.startsWith("_") && !name.startsWith("orders"))
                .containsExactlyInAnyOrderElementsOf(undeleted);
        Await.until(
                LIMIT,
                "the end of the discards",
                () ->
                        admin.deletedTopics()
                                .listFromMetadata(Optional.empty())
                                .discards()
                                .isEmpty());
        for (String topic : discarded) {
            assertThat(entries(topic)).isEmpty();
            assertThat(files(ids.get(topic))).isEmpty();
        }
    }

    private List<Stored> createWithRecords(String topic) throws Exception {
        admin.createTopic(topic, PARTITIONS, cluster.size(), Map.of());
        return produce(topic, PARTITIONS, RECORDS_PER_PARTITION);
    }

    /** Returns the records with the offsets that the brokers have acknowledged. */
    private List<Stored> produce(String topic, int partitions, int perPartition) throws Exception {
        List<String> values = new ArrayList<>();
        List<Future<RecordMetadata>> results = new ArrayList<>();
        for (int i = 0; i < partitions * perPartition; i++) {
            String value = UUID.randomUUID().toString();
            values.add(value);
            results.add(
                    producer.send(
                            new ProducerRecord<>(
                                    topic, i % partitions, null, value.getBytes(UTF_8))));
        }
        List<Stored> stored = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            RecordMetadata result = results.get(i).get();
            stored.add(new Stored(result.partition(), result.offset(), values.get(i)));
        }
        return stored;
    }

    private static List<Stored> poll(
            KafkaConsumer<byte[], byte[]> consumer, String topic, int count) {
        List<Stored> read = new ArrayList<>();
        Await.until(
                LIMIT,
                count + " records of " + topic,
                () -> {
                    consumer.poll(Duration.ofMillis(100))
                            .records(topic)
                            .forEach(record -> read.add(Stored.of(record)));
                    return read.size() >= count;
                });
        return read;
    }

    private static void assertRecords(String topic, List<Stored> expected) {
        List<Stored> read = new ArrayList<>();
        KafkaClients.readRecords(cluster.addresses(), topic, record -> read.add(Stored.of(record)));
        assertThat(read).as(topic).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static UndeleteTopic.Response repeatUndeletion(String topic) {
        DeletedTopics deleted = admin.deletedTopics();
        return deleted.undelete(deleted.planUndelete(topic, Optional.empty(), Optional.empty()));
    }

    private static List<ListDeletedTopics.Entry> entries(String topic) {
        return admin.deletedTopics().listFromMetadata(Optional.of(topic)).entries();
    }

    /** The kept directories of a topic on all brokers. */
    private static List<Path> files(TopicId id) throws IOException {
        String uuid = new UUID(id.mostSignificantBits(), id.leastSignificantBits()).toString();
        List<Path> found = new ArrayList<>();
        for (int node : cluster.nodes()) {
            try (Stream<Path> all = Files.list(cluster.node(node).dataDir())) {
                all.filter(path -> path.getFileName().toString().contains(uuid))
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** Sends a request, and does not wait for its response. */
    private static RawConnection send(int node, String request) throws IOException {
        RawConnection connection = RawConnection.to(cluster.node(node).rpcPort(), LIMIT);
        connection.sendJson(request);
        return connection;
    }

    private static String undelete(String topic) {
        return "{\"id\":1,\"type\":\"UndeleteTopic\",\"topic\":\"%s\"}".formatted(topic);
    }

    /** The request with which the broker that undeletes a topic prepares the other brokers. */
    private static String prepare(TopicId id) {
        return "{\"id\":1,\"type\":\"ChangeKeptFiles\",\"index\":0,\"prepare\":[\"%s\"]}"
                .formatted(id);
    }

    private static String discard(String topic, TopicId id) {
        return """
        {"id":1,"type":"DiscardDeletedTopics","entries":[{"topic":"%s","topicId":"%s"}]}\
        """
                .formatted(topic, id);
    }

    private static Ran mlog(String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words).with("--addrs", cluster.addresses()));
    }
}

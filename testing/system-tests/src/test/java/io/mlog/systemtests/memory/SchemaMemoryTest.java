package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.restore.BackupStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Brokers in small containers serve more schemas of 3.4 KB than fit into their memory. */
@Tag("scaled")
@Timeout(1200)
@LongTest
class SchemaMemoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "_schemas";
    private static final int MIRRORED = Scale.of(2000, 20_000);
    private static final String FIELDS =
            IntStream.range(0, 30)
                    .mapToObj(i ->
                            "{'name':'field%d','type':'string','doc':'%s'}"
                                    .formatted(
                                            i,
                                            "A documented field of a record. ".repeat(2) + "More."))
                    .collect(Collectors.joining(","));

    @TempDir private Path folder;

    @Test
    void registeredSchemasAreReadAndDeletedAfterAMirrorHasExceededTheLimit() throws Exception {
        int registered = Scale.of(850, 20_000);
        try (BrokerProcess broker = BrokerProcess.in(folder);
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.inSmallContainer().start();
            for (int id = 1; id <= registered; id++) {
                assertThat(register(admin, id)).isEqualTo(id);
            }
            assertThat(findings(broker)).doesNotContain("MEMORY_LIMIT");

            // Long names fill the index with few records.
            int last = registered + 1000;
            mirror(broker.address(), registered + 1, last, id -> subject(id) + "x".repeat(8000));
            assertServes(admin, last);
            assertThat(
                            admin.schemas()
                                    .call("POST", "/subjects/more/versions", body(0).toString())
                                    .body())
                    .contains("42209", "MLOG_HEAP");
            Await.until(LIMIT, "the finding", () -> findings(broker).contains("MEMORY_LIMIT"));

            mirror(
                    broker.address(),
                    last + 1,
                    last + Scale.of(40, 400),
                    id -> subject(id) + "x".repeat(1_000_000));
            assertServes(admin, last);
            broker.assertFitsSmallContainer();
            broker.kill9();
            broker.start();

            assertServes(admin, last);
            ok(admin, "DELETE", "/subjects/" + subject(registered) + "/versions/1", "");
            ok(admin, "DELETE", "/subjects/" + subject(registered) + "?permanent=true", "");
            assertThat(findings(broker)).contains("STATE_NOT_LOADED", "mlog schema delete");
            broker.assertFitsSmallContainer();
        }
    }

    @Test
    void mirroredSchemasSurviveCompactionAFailoverAndARestore() throws Exception {
        BackupStore store = BackupStore.in(folder);
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node)
                        .inSmallContainer()
                        .flag("--offsets-replicas", "2", "--compaction-check-interval-ms", "500")
                        .flag("--remote-store", store.url(), "--remote-upload-ms", "500");
            }
            cluster.start();
            // One of the three brokers has no replica.
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic(TOPIC, 1, (short) 2)
                                                .configs(
                                                        Map.of(
                                                                "cleanup.policy",
                                                                "compact",
                                                                "min.insync.replicas",
                                                                "1",
                                                                "max.compaction.lag.ms",
                                                                "2000"))))
                        .all()
                        .get();
            }
            mirror(cluster.addresses(), 1, MIRRORED, SchemaMemoryTest::subject);
            assertAllServe(cluster, 0, MIRRORED - 1);

            try (AdminClient admin = AdminClient.connect(cluster.addresses())) {
                mirror(cluster.addresses(), MIRRORED, MIRRORED, SchemaMemoryTest::subject);
                Await.until(
                        LIMIT,
                        "the compaction of the repeated record",
                        () ->
                                admin.fetch(new TopicPartition(TOPIC, 0), MIRRORED - 1)
                                                .orElseThrow()
                                                .offset()
                                        == MIRRORED);
            }
            store.awaitBackup(cluster.addresses(), Set.of());
            cluster.awaitConverged();
            int killed = cluster.leader(1, TOPIC);
            int other = 1 + killed % 3;
            cluster.node(killed).kill9();
            Await.until(LIMIT, "the failover", () -> cluster.leader(other, TOPIC) != killed);

            assertAllServe(cluster, killed, MIRRORED);
            try (AdminClient admin = AdminClient.connect(cluster.node(other).address())) {
                assertThat(register(admin, MIRRORED + 1)).isGreaterThan(MIRRORED);
            }
        }
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("restored"));
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.inSmallContainer().flag("--remote-store", store.url()).start();
            BackupStore.restore(broker.address(), store.url(), "--yes").ok();

            assertServes(admin, MIRRORED);
            assertThat(register(admin, 0)).isGreaterThan(MIRRORED + 1);
            broker.assertFitsSmallContainer();
        }
    }

    private static String subject(int id) {
        return "shop.orders.events-" + id + "-value";
    }

    private static ObjectNode body(int id) {
        return JSON.createObjectNode()
                .put(
                        "schema",
                        "{'type':'record','name':'Event%d','fields':[%s]}"
                                .formatted(id, FIELDS)
                                .replace('\'', '"'));
    }

    private static void mirror(String addresses, int first, int last, IntFunction<String> subject)
            throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = KafkaClients.producer(addresses, Map.of("compression.type", "lz4"))) {
            for (int id = first; id <= last; id++) {
                ObjectNode key =
                        JSON.createObjectNode()
                                .put("keytype", "SCHEMA")
                                .put("subject", subject.apply(id))
                                .put("version", 1)
                                .put("magic", 1);
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        TOPIC,
                                        JSON.writeValueAsBytes(key),
                                        JSON.writeValueAsBytes(body(id).put("id", id)))));
            }
        }
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
    }

    private static void assertAllServe(ClusterProcesses cluster, int exceptNode, int last)
            throws Exception {
        for (int node = 1; node <= cluster.size(); node++) {
            if (node != exceptNode) {
                try (AdminClient admin = AdminClient.connect(cluster.node(node).address())) {
                    assertServes(admin, last);
                }
                cluster.node(node).assertFitsSmallContainer();
            }
        }
    }

    /** Reads a sample of the IDs up to this one, which at full size exceeds the cache. */
    private static void assertServes(AdminClient admin, int last) throws Exception {
        for (int id = last; id > 0; id -= last / Scale.of(20, 5000)) {
            assertThat(ok(admin, "GET", "/schemas/ids/" + id, "").path("schema"))
                    .isEqualTo(body(id).path("schema"));
        }
    }

    private static int register(AdminClient admin, int number) throws Exception {
        return ok(
                        admin,
                        "POST",
                        "/subjects/" + subject(number) + "/versions",
                        body(number).toString())
                .path("id")
                .asInt();
    }

    /** Repeats a request while the registry is unavailable, as a serializer does. */
    private static JsonNode ok(AdminClient admin, String method, String uri, String body)
            throws Exception {
        List<CallSchemaRegistry.Response> responses = new ArrayList<>();
        Await.until(
                LIMIT,
                "a response to " + uri,
                () -> {
                    responses.add(admin.schemas().call(method, uri, body));
                    return responses.getLast().status() != 503;
                });
        assertThat(responses.getLast().status()).as(responses.getLast().body()).isEqualTo(200);
        return JSON.readTree(responses.getLast().body());
    }

    private static String findings(BrokerProcess broker) throws Exception {
        return Commands.run(
                        LIMIT,
                        Launch.bin(
                                "mlog",
                                "why",
                                "cluster",
                                "-b",
                                broker.address(),
                                "--output",
                                "json"))
                .out();
    }
}

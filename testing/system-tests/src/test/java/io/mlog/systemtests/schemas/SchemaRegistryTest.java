package io.mlog.systemtests.schemas;

import static io.mlog.systemtests.schemas.RegistryClient.id;
import static io.mlog.systemtests.schemas.RegistryClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@LongTest
class SchemaRegistryTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final RegistryClient registry = new RegistryClient();

    @TempDir private Path folder;

    @AfterEach
    void close() {
        registry.close();
    }

    private static String fixed(int size) {
        return "{'type':'fixed','name':'F','size':" + size + "}";
    }

    @Test
    void theRegistryLoadsOnFirstUseSurvivesTrapsAndReusesNoIdAfterAKill() throws Exception {
        Path classes = folder.resolve("classes");
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"));
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.environment("MLOG_HEAP", "256m")
                    .jvmOptions("-Xlog:class+load:file=" + classes)
                    .start();
            admin.createTopic("plain");
            admin.produce(new TopicPartition("plain", 0), NewRecord.of(Bytes.of(new byte[8])));
            admin.schemas()
                    .decode(
                            "plain",
                            List.of(admin.fetch(new TopicPartition("plain", 0), 0).orElseThrow()));
            broker.http("/metrics");
            // The package feature starts the registry on first use.
            assertThat(Files.readString(classes))
                    .doesNotContainPattern("io\\.mlog\\.schemas\\.(?!feature\\.)")
                    .doesNotContain("io.mlog.formats.", "io.mlog.rest.", "jackson.databind");
            assertThat(broker.threadNames()).doesNotContain("mlog-schemas");

            assertThat(id(registry.register(broker, "kept", "AVRO", fixed(1)))).isEqualTo(1);
            assertThat(Files.readString(classes))
                    .contains("org.apache.avro.")
                    .doesNotContain("com.networknt.", "com.squareup.", " com.google.protobuf.");

            assertThat(
                            ok(registry.call(broker, "GET", "/v1/metadata/id", ""))
                                    .at("/scope/clusters/kafka-cluster")
                                    .asText())
                    .isNotEmpty();

            for (Traps.Trap trap : Traps.all()) {
                assertThat(rejection(registry, broker, admin, trap))
                        .as(trap.name())
                        .isNotBlank()
                        .doesNotContain("internal error");
                admin.produce(new TopicPartition("plain", 0), NewRecord.of("still alive"));
            }

            int highest = id(registry.register(broker, "deleted", "AVRO", fixed(2)));
            ok(registry.call(broker, "DELETE", "/subjects/deleted", ""));
            ok(registry.call(broker, "DELETE", "/subjects/deleted?permanent=true", ""));
            broker.kill9();
            broker.start();
            assertThat(id(registry.register(broker, "next", "AVRO", fixed(3))))
                    .isEqualTo(highest + 1);
            assertThat(id(registry.register(broker, "next-too", "AVRO", fixed(1)))).isEqualTo(1);
        }
    }

    /** Why the schema was rejected, or else its value; empty if both were accepted. */
    static String rejection(
            RegistryClient registry, TestBroker broker, AdminClient admin, Traps.Trap trap)
            throws Exception {
        String topic = trap.name().replaceAll("\\W", "_");
        HttpResponse<String> response =
                registry.register(broker, topic + "-value", trap.type(), trap.schema());
        if (response.statusCode() == 422) {
            return response.body();
        }
        try {
            admin.createTopic(topic, 1, 1, Map.of("schema.validation", "full"));
        } catch (MlogException rejected) {
            assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
            assertThat(rejected.reason()).contains("cannot be validated");
            return rejected.reason();
        }
        byte[] value =
                ByteBuffer.allocate(5 + trap.payload().length)
                        .put((byte) 0)
                        .putInt(id(response))
                        .put(trap.payload())
                        .array();
        try {
            admin.produce(new TopicPartition(topic, 0), NewRecord.of(Bytes.of(value)));
            return "";
        } catch (MlogException rejected) {
            assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID_RECORD);
            assertThat(rejected.reason()).doesNotContain("schema.validation=id");
            return rejected.reason();
        }
    }

    @Test
    void aChangeIsForwardedInTheCallersName() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3);
                Logins logins = Logins.securing(folder.resolve("secure"), cluster)) {
            cluster.start();
            for (int node = 1; node <= 3; node++) {
                try (AdminClient admin =
                        AdminClient.connect(
                                logins.files()
                                        .connection(SecureFiles.ADMIN)
                                        .addresses(cluster.node(node).address())
                                        .build())) {
                    String body = "{\"schema\":\"" + fixed(node).replace("'", "\\\"") + "\"}";
                    assertThat(
                                    admin.schemas()
                                            .call("POST", "/subjects/s" + node + "/versions", body)
                                            .body())
                            .startsWith("{\"id\":" + node + ",");
                }
            }

            Await.until(LIMIT, "three audit lines", () -> auditLines(cluster).size() == 3);
            assertThat(auditLines(cluster)).allMatch(line -> line.contains("User:admin"));
        }
    }

    private static List<String> auditLines(TestCluster cluster) {
        return Stream.of(1, 2, 3)
                .flatMap(node -> cluster.node(node).output().lines())
                .filter(line -> line.contains("register version 1"))
                .toList();
    }

    @Test
    @Tag("scaled")
    void concurrentRegistrationsLoseNoIdWhileLeadersAreKilled() throws Exception {
        int schemas = Scale.of(200, 1000);
        Map<Integer, Integer> ids = new ConcurrentHashMap<>();
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3).inJvm();
                ExecutorService clients = Executors.newFixedThreadPool(Scale.of(10, 100))) {
            cluster.start();
            ids.put(1, id(registry.register(cluster.node(1), "s1", "AVRO", fixed(1))));
            cluster.awaitConverged();
            cluster.asProcess(() -> cluster.leader(1, "_schemas"));
            List<Future<Integer>> done =
                    IntStream.rangeClosed(2, schemas)
                            .mapToObj(size ->
                                    clients.submit(() -> {
                                        ids.put(size, registerAnywhere(cluster, size));
                                        return size;
                                    }))
                            .toList();
            for (int registered : List.of(50, 350, 650).subList(0, Scale.of(1, 3))) {
                Await.until(LIMIT, registered + " registrations", () -> ids.size() >= registered);
                cluster.awaitConverged();
                int leader = cluster.asProcess(() -> cluster.leader(1, "_schemas"));
                cluster.node(leader).kill9();
                cluster.inJvm().startAgain(List.of(leader));
            }
            for (Future<Integer> each : done) {
                each.get();
            }

            assertThat(ids.values()).hasSize(schemas).doesNotHaveDuplicates();
            for (int node = 1; node <= 3; node++) {
                Map<Integer, Integer> stored = new HashMap<>();
                for (JsonNode version :
                        ok(registry.call(cluster.node(node), "GET", "/schemas", ""))) {
                    assertThat(
                                    stored.put(
                                            Integer.valueOf(
                                                    version.path("subject").asText().substring(1)),
                                            version.path("id").asInt()))
                            .isNull();
                }
                assertThat(stored).isEqualTo(ids);
            }
        }
    }

    private int registerAnywhere(TestCluster cluster, int size) {
        AtomicInteger attempts = new AtomicInteger();
        AtomicInteger id = new AtomicInteger();
        Await.until(
                LIMIT,
                "the registration of schema " + size,
                () -> {
                    HttpResponse<String> response =
                            registry.register(
                                    cluster.node(1 + (size + attempts.getAndIncrement()) % 3),
                                    "s" + size,
                                    "AVRO",
                                    fixed(size));
                    if (response.statusCode() < 500) {
                        id.set(id(response));
                    }
                    return id.get() > 0;
                });
        return id.get();
    }
}

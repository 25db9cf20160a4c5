package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes with internal topics, and with a cluster that began as one broker. */
abstract class GrowthMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SCHEMAS = "_schemas";

    @TempDir private Path folder;

    @Test
    void schemasSurviveTheFirstBrokersDiskAndTheMissingDiskCanReturn() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3);
                AdminClient admin = AdminClient.connect(cluster.addresses().split(","))) {
            TestBroker first = cluster.node(1);
            first.start("--bootstrap");
            assertThat(register(admin, "cities", "string")).startsWith("{\"id\":1,");
            admin.createTopic("single", 1, 1, Map.of());
            Workload workload = new Workload(first.address());
            workload.write("single", 0, 10);
            cluster.startAgain(List.of(2, 3));
            Await.until(LIMIT, "more replicas", () -> cluster.view().inSync(1, SCHEMAS, 0) == 3);
            cluster.awaitConverged();

            first.stop();
            Await.until(
                    LIMIT,
                    "the fence",
                    () ->
                            admin.describeTopic("single")
                                    .partitions()
                                    .getFirst()
                                    .leaderNodeId()
                                    .isEmpty());
            try (Admin kafka =
                    Admin.create(
                            Map.<String, Object>of(
                                    "bootstrap.servers", cluster.node(2).address()))) {
                kafka.createTopics(List.of(new NewTopic("during", Map.of(0, List.of(2, 1)))))
                        .all()
                        .get();
            }
            awaitMinIsr(admin, "1");
            Path unmounted = Files.move(first.dataDir(), folder.resolve("unmounted"));
            first.start();

            Await.eventually(
                    () -> "the cost in " + new Inspector(admin).whyTopic("single"),
                    () ->
                            new Inspector(admin)
                                    .whyTopic("single")
                                    .toString()
                                    .contains("An unclean election would"));
            assertThat(new Inspector(admin).whyTopic("single").toString())
                    .contains(
                            "lose all acknowledged records from offset 0 on that only the previous data directory of node-1 has");
            awaitMinIsr(admin, "2");
            assertThat(admin.schemas().call("GET", "/schemas/ids/1", "").body()).contains("string");
            assertThat(register(admin, "prices", "long")).startsWith("{\"id\":2,");

            cluster.awaitConverged();
            first.stop();
            Folders.delete(first.dataDir());
            Files.move(unmounted, first.dataDir());
            first.start();
            workload.assertHas("single", 10);
            cluster.awaitConverged();
        }
    }

    @Test
    void aDeletedSchemasTopicIsReportedAndItsIdsAreNotReused() throws Exception {
        try (TestBroker broker = TestBroker.in(folder);
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.start();
            register(admin, "cities", "string");

            assertThatThrownBy(() -> admin.deleteRecords(new TopicPartition(SCHEMAS, 0), 1))
                    .hasMessageContaining("cannot be deleted");
            for (Optional<String> policy :
                    List.of(
                            Optional.of("delete"),
                            Optional.of("compact,delete"),
                            Optional.<String>empty())) {
                assertThatThrownBy(
                                () -> admin.alterTopic(SCHEMAS, Map.of("cleanup.policy", policy)))
                        .hasMessageContaining("would lose the schemas");
            }
            assertThatThrownBy(() -> admin.addPartitions(SCHEMAS, 2))
                    .hasMessageContaining("one partition");
            assertThat(admin.schemas().call("GET", "/schemas/ids/1", "").body()).contains("string");

            admin.deleteTopic(SCHEMAS);
            Why why = new Why(broker.address());
            why.await("SCHEMAS_LOST");
            broker.stop();
            broker.start();
            admin.listTopics();

            assertThat(register(admin, "prices", "long")).startsWith("{\"id\":2,");
            why.run(why.await("SCHEMAS_LOST"), "mlog schema accept-loss").ok();
            why.awaitNo("SCHEMAS_LOST");
        }
    }

    private static void awaitMinIsr(AdminClient admin, String value) {
        Await.until(
                LIMIT,
                "min.insync.replicas=" + value,
                () ->
                        admin.describeTopic("during").configs().stream()
                                .anyMatch(config ->
                                        config.name().equals("min.insync.replicas")
                                                && config.value().equals(Optional.of(value))));
    }

    private static String register(AdminClient admin, String subject, String type) {
        return admin.schemas()
                .call(
                        "POST",
                        "/subjects/" + subject + "/versions",
                        "{\"schema\":\"\\\"" + type + "\\\"\"}")
                .body();
    }
}

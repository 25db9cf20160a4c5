package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListOffsets;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers whose settings disagree, and leftovers in a data directory. */
abstract class SettingsMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void differingSettingsAreReportedAndAShortRetentionDeletesNothing(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3, node -> node == 3);
                AdminClient admin = AdminClient.connect(cluster.addresses())) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node)
                        .flag(
                                "--retention-check-interval-ms",
                                "100",
                                "--retention-ms",
                                node == 2 ? "7" : "604800000");
            }
            cluster.process(3).inJvm();
            cluster.start();
            admin.createTopic("orders", 3, 3, Map.of());
            admin.createTopic("expired", 3, 3, Map.of());
            write(cluster, "orders", Duration.ofHours(1));
            write(cluster, "expired", Duration.ofDays(8));

            Await.until(
                    LIMIT,
                    "retention on every leader",
                    () -> logStarts(admin, "expired").equals(List.of(10L, 10L, 10L)));
            assertThat(logStarts(admin, "orders")).containsOnly(0L);

            Why why = new Why(cluster.node(1).address());
            why.awaitNo("NOT_CHECKED");
            Finding differ = why.await("SETTINGS_DIFFER");
            assertThat(differ.sentence())
                    .contains("7 on node-2")
                    .endsWith("retention-ms=604800000.");
            Await.until(
                    LIMIT,
                    "the metric",
                    () ->
                            cluster.node(3)
                                    .http("/metrics")
                                    .body()
                                    .contains(
                                            "mlog_findings{cause=\"SETTINGS_DIFFER\",level=\"warning\"} 1"));
            why.run(differ, "mlog config");
            why.awaitNo("SETTINGS_DIFFER");
            assertThat(logStarts(admin, "orders")).containsOnly(0L);

            admin.alterConfigs(
                    new AlterConfigs.Request(
                            Optional.of("node-2"),
                            Optional.empty(),
                            Map.of("retention-ms", Optional.of("7200000"))));
            Finding overridden = why.await("SETTINGS_DIFFER");
            write(cluster, "expired", Duration.ofHours(3));
            Await.until(
                    LIMIT,
                    "the retention that an operator has set for one leader",
                    () -> logStarts(admin, "expired").contains(20L));
            why.run(overridden, "mlog config").ok();
            why.awaitNo("SETTINGS_DIFFER");
            assertThat(logStarts(admin, "orders")).containsOnly(0L);

            aSingleReplicaAndASharedAddressAreReported(cluster, admin);
        }
    }

    private static void aSingleReplicaAndASharedAddressAreReported(
            TestCluster cluster, AdminClient admin) throws Exception {
        admin.createTopic("fragile", 1, 1, Map.of());
        Why why = new Why(cluster.node(1).address());

        Finding advice = why.await("SINGLE_REPLICA");
        assertThat(advice.level()).isEqualTo(Finding.NOTE);
        assertThat(cluster.node(1).http("/ready").statusCode()).isEqualTo(200);
        why.run(advice, "mlog topic reassign");
        why.awaitNo("SINGLE_REPLICA");

        cluster.node(3).stop();
        Launch usual = cluster.process(3).launch();
        List<String> command = new ArrayList<>(usual.command());
        command.set(command.indexOf("--advertise-client-addr") + 1, cluster.node(2).address());
        command.add("--election-wait-ms=1234");
        cluster.process(3)
                .start(new Launch(command, usual.environment(), usual.stdin(), usual.stdout()));
        assertThat(why.await("DUPLICATE_ADDRESS").sentence())
                .contains("node-2", "Restart node-3")
                .endsWith("mlog server --advertise-client-addr=" + cluster.node(3).address() + ".");
        assertThat(why.await("SETTINGS_DIFFER").sentence())
                .contains("Restart node-3", "mlog server --election-wait-ms=");
    }

    @Test
    void aBrokerWithoutItsStoreSaysThatNothingIsUploaded(@TempDir Path directory) throws Exception {
        String store = "file://" + Files.createDirectory(directory.resolve("store"));
        try (BrokerProcess broker =
                        BrokerProcess.in(directory.resolve("data"))
                                .flag("--create-topics", "orders");
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.start(broker.launch().env("MLOG_REMOTE_STORE", store));
            admin.commitOffset("readers", new TopicPartition("orders", 0), 0);
            mlog(broker, "cluster backup");
            broker.stop();
            broker.inJvm().start();

            Why why = new Why(broker.address());
            why.await("STORE_REMOVED");

            for (String change : List.of("create clicks", "alter orders")) {
                assertThat(
                                mlog(
                                                broker,
                                                "topic "
                                                        + change
                                                        + " --config remote.storage.enable=true")
                                        .err())
                        .contains("has no remote store");
            }
            why.await("TIERING_INACTIVE");
        }
    }

    private static Ran mlog(TestBroker broker, String arguments) throws Exception {
        Ran ran = new Why(broker.address()).shell("mlog " + arguments);
        ran.ok();
        return ran;
    }

    @Test
    void aPartitionFromAnotherClusterIsKeptAndReported(@TempDir Path directory) throws Exception {
        try (TestBroker other =
                        TestBroker.in(directory.resolve("other"))
                                .flag("--create-topics", "orders");
                TestBroker broker = TestBroker.in(directory.resolve("my data"))) {
            other.start();
            try (var producer = KafkaClients.producer(other.address(), Map.of())) {
                producer.send(new ProducerRecord<>("orders", 0, null, new byte[1])).get();
            }
            other.stop();
            broker.start();
            broker.stop();
            Files.move(other.dataDir().resolve("orders-0"), broker.dataDir().resolve("orders-0"));
            broker.start();

            Why why = new Why(broker.address());
            Finding kept = why.await("DATA_SET_ASIDE");
            assertThat(kept.sentence()).contains("orders-0.unknown.");
            assertThat(broker.dataDir())
                    .isDirectoryRecursivelyContaining("glob:**/orders-0.unknown.*/*.log");
            assertThat(kept.sentence())
                    .containsSubsequence("mlog topic undelete orders --id=", "mv ")
                    .doesNotContain("rm ");
            why.run(kept, "mv ").ok();
            why.awaitNo("DATA_SET_ASIDE");
            broker.stop();
            broker.start();
            assertThat(broker.dataDir())
                    .isDirectoryRecursivelyContaining("glob:**/kept.*/orders-0.unknown.*/*.log");
        }
    }

    private static void write(TestCluster cluster, String topic, Duration age) throws Exception {
        long timestampMs = System.currentTimeMillis() - age.toMillis();
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            for (int i = 0; i < 30; i++) {
                producer.send(new ProducerRecord<>(topic, i % 3, timestampMs, null, new byte[1]))
                        .get();
            }
        }
    }

    private static List<Long> logStarts(AdminClient admin, String topic) {
        return IntStream.range(0, 3)
                .mapToObj(partition ->
                        admin.listOffset(
                                        new TopicPartition(topic, partition),
                                        new ListOffsets.At.Earliest())
                                .offset()
                                .orElseThrow())
                .toList();
    }
}

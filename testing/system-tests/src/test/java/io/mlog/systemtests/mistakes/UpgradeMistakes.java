package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.EarlierBuild;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An upgrade that the operator wants to take back. */
abstract class UpgradeMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final TopicPartition TIERED = new TopicPartition("tiered", 0);
    private static final List<String> SCHEMAS = List.of("int", "long", "float", "double", "string");
    private static final int RECORDS = 100;

    @TempDir private Path directory;
    private int rounds;

    // The first run builds the earlier release.
    @Test
    @Timeout(1200)
    void aHeldUpgradeIsRolledBackWithEverythingWrittenSince() throws Exception {
        Path released = EarlierBuild.of("3c7437a1").bin("server");
        try (BrokerProcess broker = BrokerProcess.in(directory.resolve("data"))) {
            broker.flag(
                            "--remote-store",
                            "file://" + Files.createDirectory(directory.resolve("store")))
                    .flag("--remote-upload-ms", "300", "--retention-check-interval-ms", "100");
            broker.program(released).start();
            try (Admin admin = KafkaClients.admin(broker.address())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("local", 1, (short) 1),
                                        new NewTopic("tiered", 1, (short) 1)
                                                .configs(
                                                        Map.of(
                                                                "remote.storage.enable",
                                                                "true",
                                                                "local.retention.bytes",
                                                                "1",
                                                                "segment.bytes",
                                                                "1048576"))))
                        .all()
                        .get();
            }
            writeMore(broker);
            for (boolean crash : List.of(false, true)) {
                upgradeHeld(broker);
                writeMore(broker);
                if (crash) {
                    broker.kill9();
                } else {
                    assertThat(broker.stop()).isZero();
                }
                broker.program(released).start();
                assertComplete(broker);
                writeMore(broker);
            }

            // The metadata remembers the hold, so forgetting the setting does not end it.
            assertThat(broker.stop()).isZero();
            broker.ownProgram();
            broker.start();
            Why why = new Why(broker.address());
            why.run(why.await("UPGRADE_HELD"), "mlog cluster finish-upgrade").ok();
            Await.until(
                    LIMIT,
                    "the newest metadata version",
                    () ->
                            broker.http("/metrics")
                                    .body()
                                    .contains("\nmlog_metadata_level " + MetadataLevel.NEWEST));
            why.awaitNo("UPGRADE_HELD");
            assertComplete(broker);
        }
    }

    @Test
    @Timeout(1200)
    void aHoldOnOneBrokerBindsTheControllerAndARecovery() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3)) {
            cluster.startWithOnlyTheFirstUpgraded(EarlierBuild.of("3c7437a1").bin("server"));
            BrokerProcess survivor = cluster.node(1);
            cluster.node(2).stop();
            cluster.node(2).ownProgram();
            cluster.node(2).start();
            upgradeHeld(cluster.node(3));
            new Why(survivor.address()).await("UPGRADE_HELD");
            Workload workload = new Workload(survivor.address());
            workload.register("int");
            try (Admin admin = KafkaClients.admin(survivor.address())) {
                assertThatThrownBy(() -> admin.deleteTopics(List.of("_schemas")).all().get())
                        .hasMessageContaining("before the upgrade is finished");
            }
            for (int node = 3; node >= 1; node--) {
                cluster.node(node).kill9();
            }

            Launch recover =
                    Launch.bin(
                            "mlog", "cluster", "recover", survivor.dataDir().toString(), "--yes");
            assertThat(Commands.run(LIMIT, recover).err()).contains("add --finish-upgrade");
            Commands.run(LIMIT, recover.with("--finish-upgrade")).ok();
            survivor.inJvm().start();
            assertThat(workload.register("long")).isGreaterThan(1_000_000);
        }
    }

    private static void upgradeHeld(BrokerProcess broker) throws Exception {
        assertThat(broker.stop()).isZero();
        broker.ownProgram();
        broker.start("--max-metadata-version", "10");
    }

    private void writeMore(TestBroker broker) throws Exception {
        Workload workload = new Workload(broker.address());
        int from = rounds * RECORDS;
        workload.write("local", from, from + RECORDS);
        workload.write("tiered", from, from + RECORDS);
        assertThat(workload.register(SCHEMAS.get(rounds))).isEqualTo(rounds + 1);
        rounds++;
        try (Admin admin = KafkaClients.admin(broker.address())) {
            admin.alterConsumerGroupOffsets(
                            "readers", Map.of(TIERED, new OffsetAndMetadata(rounds)))
                    .all()
                    .get();
            Await.until(
                    LIMIT,
                    "some new records are only in the store",
                    () ->
                            admin.listOffsets(Map.of(TIERED, OffsetSpec.earliestLocal()))
                                            .partitionResult(TIERED)
                                            .get()
                                            .offset()
                                    > from);
        }
    }

    private void assertComplete(TestBroker broker) throws Exception {
        Workload workload = new Workload(broker.address());
        workload.assertHas("local", rounds * RECORDS);
        workload.assertHas("tiered", rounds * RECORDS);
        for (int id = 1; id <= rounds; id++) {
            assertThat(broker.http("/schemas/ids/" + id).body()).contains(SCHEMAS.get(id - 1));
        }
        try (Admin admin = KafkaClients.admin(broker.address())) {
            assertThat(
                            admin.listConsumerGroupOffsets("readers")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .containsEntry(TIERED, new OffsetAndMetadata(rounds));
        }
    }
}

package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.ConsumerClient;
import io.mlog.client.ConsumerConfig;
import io.mlog.client.ProducerClient;
import io.mlog.client.ProducerConfig;
import io.mlog.core.metadata.codec.ImageHashes;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Await;
import io.mlog.model.Acks;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.ConfigChanges;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.EarlierBuild;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.MlogSink;
import io.mlog.systemtests.harness.NumberWriter;
import io.mlog.systemtests.memory.AbandonedGroups;
import io.mlog.systemtests.memory.CommitLoad;
import io.mlog.systemtests.restore.BackupStore;
import io.mlog.systemtests.tiering.Repeated;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster of the previous release is upgraded, rolled back and upgraded again, one broker at a
 * time and under load. This is the only test that runs another release. The package {@code
 * archives} tests the stored data of all releases.
 */
@Timeout(1800)
@CpuHeavy
class UpgradeTest {
    /** The commit of 0.4.0. */
    private static final String PREVIOUS_RELEASE = "9c83c092e";

    private static final int PREVIOUS_METADATA_VERSION = 12;
    private static final int CRASHING_NODE = 2;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int PER_SECOND = Scale.of(20, 500);

    /** Nodes compare their metadata after each 1,000 commands. */
    private static final int CHANGES_BETWEEN = Scale.of(5, 600);

    /**
     * Its older records are only in the remote store, so each release reads the other's objects.
     */
    private static final TopicPartition TIERED = new TopicPartition("by-kafka", 0);

    @TempDir private Path folder;

    static Stream<Boolean> clusterKeys() {
        return Stream.of(true, false).limit(Scale.of(1, 2));
    }

    @ParameterizedTest(name = "with a cluster key: {0}")
    @MethodSource("clusterKeys")
    @Tag("scaled")
    void everyFeatureWorksDuringARollingUpgradeAndItsRollback(boolean keyed) throws Exception {
        Path released = EarlierBuild.of(PREVIOUS_RELEASE).bin("server");
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            start(cluster, released, keyed);
            CommitLoad groups = AbandonedGroups.run(cluster.addresses(), Scale.of(16, 50));
            try (UpgradeApplications applications = new UpgradeApplications(cluster);
                    NumberWriter kafka = kafka(cluster);
                    NumberWriter mlog = mlog(cluster);
                    ConfigChanges changes = new ConfigChanges(cluster.addresses(), "by-mlog")) {
                applications.start();
                for (int node = 1; node <= 3; node++) {
                    changes.awaitMore(LIMIT, CHANGES_BETWEEN);
                    try (Repeated _ =
                            new Repeated(Scale.of(2000, 100), applications::exchangeRecords)) {
                        upgradeHeld(cluster, node);
                    }
                    if (node == 1) {
                        makeNodesCompareMetadata(cluster);
                    }
                    applications.useEveryBroker();
                }
                awaitLevel(cluster, PREVIOUS_METADATA_VERSION);
                awaitUploadOfAllRecordsSoFar(cluster);

                for (int node = 3; node >= 1; node--) {
                    changes.awaitMore(LIMIT, CHANGES_BETWEEN);
                    rollBack(cluster, node, released);
                    applications.useEveryBroker();
                }
                finish(cluster, kafka, mlog);

                for (int node = 1; node <= 3; node++) {
                    upgradeHeld(cluster, node);
                }
                Launch finishUpgrade = Launch.bin("mlog", "cluster", "finish-upgrade");
                Commands.run(LIMIT, finishUpgrade.with("-b", cluster.addresses())).ok();
                awaitLevel(cluster, MetadataLevel.NEWEST);
                changes.awaitMore(LIMIT, 2 * CHANGES_BETWEEN);
                applications.useEveryBroker();
                checkRecords(cluster, kafka, mlog);
            }
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                assertThat(admin.listGroups().all().get())
                        .filteredOn(group -> group.groupId().startsWith("abandoned-"))
                        .hasSize(groups.accepted());
            }
        }
    }

    /** Only the new client and the new broker together exchange batch frames. */
    @Test
    void theClientsOfBothReleasesWorkWithTheBrokersOfBoth() throws Exception {
        EarlierBuild released = EarlierBuild.of(PREVIOUS_RELEASE);
        // The output of a command keeps 2,000 lines. These are long enough for several batches.
        List<String> texts =
                IntStream.range(0, 2000).mapToObj(i -> ("line " + i + ".").repeat(100)).toList();
        Path lines = Files.write(folder.resolve("lines"), texts);
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"));
                ProducerClient unacknowledged =
                        ProducerClient.connect(
                                ProducerConfig.builder()
                                        .addresses(broker.address())
                                        .acks(Acks.NONE)
                                        .build())) {
            broker.program(released.bin("server")).start();
            rejectsConditionsAndLookups(broker, "new-client", folder.resolve("value"));
            exchangeLines(Launch.bin("mlog"), broker, "new-client", lines);
            assertThat(broker.stop()).isZero();

            broker.ownProgram();
            broker.start("--max-metadata-version=" + PREVIOUS_METADATA_VERSION);
            exchangeLines(Launch.of(released.bin("mlog").toString()), broker, "old-client", lines);
            sendAndAwait(unacknowledged, broker, "upgraded");
            sendAndAwait(unacknowledged, broker, "in a batch frame");
            assertThat(broker.stop()).isZero();

            broker.program(released.bin("server")).start();
            sendAndAwait(unacknowledged, broker, "rolled back");
        }
    }

    /** The previous release would store the record, and ignore its condition. */
    private static void rejectsConditionsAndLookups(BrokerProcess broker, String topic, Path value)
            throws Exception {
        Launch produce =
                Launch.bin(
                        "mlog",
                        "produce",
                        topic,
                        "--key",
                        "k",
                        "--if-absent",
                        "-b",
                        broker.address());
        var written = Commands.run(LIMIT, produce.from(Files.writeString(value, "v\n")));
        assertThat(written.exit()).isOne();
        assertThat(written.err()).contains("--keyed");
        var read =
                Commands.run(LIMIT, Launch.bin("mlog", "get", topic, "k", "-b", broker.address()));
        assertThat(read.exit()).as("not the code of an absent key").isEqualTo(3);
    }

    private static void exchangeLines(Launch mlog, BrokerProcess broker, String topic, Path lines)
            throws Exception {
        Commands.runProcess(LIMIT, mlog.with("produce", topic, "-b", broker.address()).from(lines))
                .ok();
        Launch consume = mlog.with("consume", topic, "--until-end", "-b", broker.address());
        assertThat(Commands.runProcess(LIMIT, consume).ok().out())
                .isEqualTo(Files.readString(lines));
    }

    /** With acks NONE, nothing would repeat a frame that the broker cannot read. */
    private static void sendAndAwait(ProducerClient producer, BrokerProcess broker, String value)
            throws Exception {
        Await.until(LIMIT, "the broker is ready", () -> broker.http("/ready").statusCode() == 200);
        producer.send("unacknowledged", NewRecord.of(value)).get();
        ConsumerConfig config =
                ConsumerConfig.builder()
                        .addresses(broker.address())
                        .topic("unacknowledged")
                        .build();
        try (ConsumerClient consumer = ConsumerClient.connect(config)) {
            Await.until(
                    LIMIT,
                    "the record '" + value + "'",
                    () ->
                            consumer.poll(Duration.ofMillis(100)).stream()
                                    .anyMatch(record -> Bytes.utf8(value).equals(record.value())));
        }
    }

    private void start(ClusterProcesses cluster, Path released, boolean keyed) throws Exception {
        String store = BackupStore.in(folder).url();
        for (int node = 1; node <= 3; node++) {
            cluster.node(node)
                    .program(released)
                    .flag("--remote-store", store, "--remote-upload-ms", "2000")
                    .flag("--retention-check-interval-ms", "1000");
            if (keyed) {
                cluster.node(node).environment("MLOG_CLUSTER_KEY", "kG7sQ2mZ0xT4vB9nL1pR6wY8");
            }
        }
        cluster.start();
        Map<String, String> tiered =
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "local.retention.bytes",
                        "1",
                        "segment.ms",
                        "5000");
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(TIERED.topic(), 1, (short) 3).configs(tiered),
                                    new NewTopic("by-mlog", 1, (short) 3)))
                    .all()
                    .get();
        }
    }

    private static void upgradeHeld(ClusterProcesses cluster, int node) throws Exception {
        BrokerProcess broker = safeToStop(cluster.node(node));
        assertThat(broker.stop()).isZero();
        broker.ownProgram();
        if (node != CRASHING_NODE) {
            broker.inJvm();
        }
        broker.start("--max-metadata-version=" + PREVIOUS_METADATA_VERSION);
        cluster.awaitConverged();
    }

    private static void rollBack(ClusterProcesses cluster, int node, Path released)
            throws Exception {
        BrokerProcess broker = safeToStop(cluster.node(node));
        if (node == CRASHING_NODE) {
            broker.kill9();
        } else {
            assertThat(broker.stop()).isZero();
        }
        broker.asProcess().program(released).start();
        cluster.awaitConverged();
    }

    private static BrokerProcess safeToStop(BrokerProcess broker) {
        Await.until(
                LIMIT,
                broker.address() + " is safe to stop",
                () -> broker.http("/safe-to-stop").statusCode() == 200);
        return broker;
    }

    private static void awaitUploadOfAllRecordsSoFar(ClusterProcesses cluster) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            long end = offset(admin, OffsetSpec.latest());
            Await.until(
                    LIMIT,
                    "the records below offset %d are only in the remote store".formatted(end),
                    () -> offset(admin, OffsetSpec.earliestLocal()) >= end);
        }
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(TIERED, spec)).partitionResult(TIERED).get().offset();
    }

    /** Sends the commands in batches, which is much cheaper than one at a time. */
    private static void makeNodesCompareMetadata(ClusterProcesses cluster) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            for (int sent = 0; sent < ImageHashes.INTERVAL; sent += 100) {
                ConfigEntry entry =
                        new ConfigEntry(
                                "consumer.session.timeout.ms", Integer.toString(30_000 + sent));
                Map<ConfigResource, Collection<AlterConfigOp>> batch = new HashMap<>();
                for (int group = 0; group < 100; group++) {
                    batch.put(
                            new ConfigResource(ConfigResource.Type.GROUP, "configured-" + group),
                            List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET)));
                }
                admin.incrementalAlterConfigs(batch).all().get();
            }
        }
    }

    private static void awaitLevel(ClusterProcesses cluster, int level) {
        for (int node = 1; node <= 3; node++) {
            BrokerProcess broker = cluster.node(node);
            Await.until(
                    LIMIT,
                    "the metadata is of level " + level,
                    () -> level(broker).equals(Integer.toString(level)));
        }
    }

    private static String level(BrokerProcess broker) throws Exception {
        return broker.http("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("mlog_metadata_level "))
                .map(line -> line.substring(line.indexOf(' ') + 1).replace(".0", ""))
                .findFirst()
                .orElseThrow();
    }

    private static NumberWriter kafka(ClusterProcesses cluster) {
        return new NumberWriter(
                "kafka", new KafkaSink(cluster.addresses(), "by-kafka"), PER_SECOND);
    }

    private static NumberWriter mlog(ClusterProcesses cluster) {
        return new NumberWriter("mlog", new MlogSink(cluster.addresses(), "by-mlog"), PER_SECOND);
    }

    private static void finish(ClusterProcesses cluster, NumberWriter kafka, NumberWriter mlog)
            throws Exception {
        System.out.printf(
                "%,d records acknowledged during the upgrade; longest time without one: %d ms (Kafka's client), %d ms (ours)%n",
                kafka.finish() + mlog.finish(), kafka.longestGapMs(), mlog.longestGapMs());
        checkRecords(cluster, kafka, mlog);
    }

    private static void checkRecords(
            ClusterProcesses cluster, NumberWriter kafka, NumberWriter mlog) throws Exception {
        kafka.checkAgainst(KafkaClients.readAll(cluster.node(1).address(), "by-kafka"));
        mlog.checkAgainst(KafkaClients.readAll(cluster.node(1).address(), "by-mlog"));
    }
}

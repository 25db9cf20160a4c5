package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.codec.ImageHashes;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Await;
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
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.memory.AbandonedGroups;
import io.mlog.systemtests.memory.CommitLoad;
import io.mlog.systemtests.tiering.Repeated;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A running cluster of a released build is upgraded node by node, under load. */
@Timeout(1800)
@CpuHeavy
class UpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int PER_SECOND = Scale.of(20, 500);

    /** Nodes compare their metadata after each 1,000 commands. */
    private static final int CHANGES_BETWEEN = 600;

    @TempDir private Path folder;

    static Stream<Boolean> clusterKeys() {
        return Stream.of(true, false).limit(Scale.of(1, 2));
    }

    @ParameterizedTest(name = "with a cluster key: {0}")
    @MethodSource("clusterKeys")
    @Tag("scaled")
    void everyFeatureWorksWhileNodesOfTheLastReleaseAreReplaced(boolean keyed) throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            startRelease(cluster, "3c7437a1", keyed);
            assertThat(
                            Commands.run(
                                            LIMIT,
                                            Launch.bin(
                                                    "mlog",
                                                    "queue",
                                                    "create",
                                                    "early",
                                                    "-b",
                                                    cluster.addresses()))
                                    .err())
                    .contains("upgrade all brokers first");
            try (UpgradeApplications applications = new UpgradeApplications(cluster)) {
                applications.start();
                replaceNodesUnderLoad(
                        cluster,
                        node -> {
                            try (Repeated _ =
                                    new Repeated(
                                            Scale.of(2000, 100), applications::exchangeRecords)) {
                                upgrade(cluster, node);
                            }
                            if (node == 1) {
                                makeNodesCompareMetadata(cluster);
                            }
                            applications.useEveryBroker();
                        });
                applications.exchangeRecords();
            }
        }
    }

    @Test
    void undeletionAndRolesWaitUntilTheUpgradeFromVersion11IsFinishedAndARollbackWorks()
            throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            startRelease(cluster, "709ade3c", false);
            createTopic(cluster, "lost");
            try (NumberWriter kafka = kafka(cluster)) {
                for (int node = 1; node <= 3; node++) {
                    upgrade(cluster, node, "--max-metadata-version=11", "--undelete-window-ms=1h");
                }
                assertThat(run(cluster, "topic", "delete", "lost", "--yes").ok().err())
                        .contains("metadata version");
                assertThat(run(cluster, "topic", "undelete", "lost").exit()).isNotZero();
                String[] role = {"role", "add", "billing", "--member", "User:ann"};
                String[] groupAcl = {
                    "acl", "add", "--principal", "Group:eng", "--producer", "--topic", "a"
                };
                assertThat(List.of(run(cluster, role).err(), run(cluster, groupAcl).err()))
                        .allMatch(error -> error.contains("needs metadata version 12"));

                BrokerProcess third = cluster.node(3);
                assertThat(third.stop()).isZero();
                third.program(EarlierBuild.of("709ade3c").bin("server")).start();
                cluster.awaitConverged();
                assertThat(level(third)).isEqualTo("11");
                upgrade(cluster, 3);
                run(cluster, "cluster", "finish-upgrade").ok();
                awaitLevel(cluster, MetadataLevel.NEWEST);
                assertThat(kafka.finish()).isPositive();

                run(cluster, "topic", "delete", "by-kafka", "--yes").ok();
                run(cluster, "topic", "undelete", "by-kafka").ok();
                run(cluster, role).ok();
                run(cluster, groupAcl).ok();

                kafka.checkAgainst(KafkaClients.readAll(cluster.addresses(), "by-kafka"));
            }
        }
    }

    private static Ran run(ClusterProcesses cluster, String... command) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", command).with("-b", cluster.addresses()));
    }

    // Needs a Maven build of 14a1c4c.
    @Tag("scaled")
    @Tag("tools")
    @ParameterizedTest(name = "with a cluster key: {0}")
    @ValueSource(booleans = {false, true})
    void nodesOfTheFirstReleaseAreReplacedOneByOneAndThenTheRulesChange(boolean keyed)
            throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            startRelease(cluster, "14a1c4c", keyed);
            try (NumberWriter kafka = kafka(cluster);
                    NumberWriter mlog = mlog(cluster);
                    ConfigChanges changes = new ConfigChanges(cluster.addresses(), "by-kafka")) {
                changes.awaitMore(LIMIT, CHANGES_BETWEEN);
                for (int node = 1; node <= 3; node++) {
                    upgrade(cluster, node);
                    if (node < 3) {
                        assertThat(level(cluster.node(node)))
                                .as("nodes of the release are still there")
                                .isEqualTo("2");
                    }
                    if (node == 2) {
                        transactionsAreRefused(cluster);
                        assertThat(cluster.node(1).respondsToPlaintextRaft()).isTrue();
                    }
                    changes.awaitMore(LIMIT, CHANGES_BETWEEN);
                }
                awaitLevel(cluster, MetadataLevel.NEWEST);
                changes.awaitMore(LIMIT, 2 * CHANGES_BETWEEN);
                finish(cluster, kafka, mlog);
                aTransactionFollowsTheRecordsOfTheRelease(cluster);
            }
            for (int node = 1; node <= 3; node++) {
                assertThat(cluster.node(node).process().isAlive()).as("node %d", node).isTrue();
                assertThat(cluster.node(node).respondsToPlaintextRaft()).isEqualTo(!keyed);
                assertThat(level(cluster.node(node)))
                        .isEqualTo(Integer.toString(MetadataLevel.NEWEST));
            }
        }
    }

    // Needs a Maven build of 9a7eca6a.
    @Tag("scaled")
    @Tag("tools")
    @Test
    void nodesOfTheSecondReleaseAreReplacedOneByOne() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            startRelease(cluster, "9a7eca6a", false);
            replaceNodesUnderLoad(cluster, node -> upgrade(cluster, node));
        }
    }

    // Needs Maven builds of 14a1c4c and 9a7eca6a.
    @Tag("tools")
    @ParameterizedTest
    @ValueSource(strings = {"14a1c4c", "9a7eca6a"})
    void aReleaseRejectsADirectoryThatNeedsAReplay(String commit) throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.start();
            try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
                Await.until(
                        LIMIT,
                        "the journal is in use",
                        () -> {
                            producer.send(new ProducerRecord<>("orders", new byte[1])).get();
                            return !broker.http("/metrics")
                                    .body()
                                    .contains("\nmlog_journal_written_bytes_total 0.0");
                        });
            }
            broker.kill9();

            Ran refused =
                    Commands.run(
                            LIMIT, broker.program(EarlierBuild.of(commit).bin("server")).launch());

            assertThat(refused.exit()).isNotZero();
            assertThat(refused.err()).contains("format 3");
            broker.ownProgram();
            broker.start();
            assertThat(KafkaClients.readAll(broker.address(), "orders")).isNotEmpty();
        }
    }

    static void startRelease(ClusterProcesses cluster, String commit, boolean keyed)
            throws Exception {
        Path released = EarlierBuild.of(commit).bin("server");
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).program(released);
            if (keyed) {
                cluster.node(node).environment("MLOG_CLUSTER_KEY", "kG7sQ2mZ0xT4vB9nL1pR6wY8");
            }
        }
        cluster.start();
        createTopic(cluster, "by-kafka");
        createTopic(cluster, "by-mlog");
    }

    private static void replaceNodesUnderLoad(
            ClusterProcesses cluster, ThrowingConsumer<Integer> replace) throws Exception {
        CommitLoad groups = AbandonedGroups.run(cluster.addresses(), Scale.of(16, 50));
        try (NumberWriter kafka = kafka(cluster);
                NumberWriter mlog = mlog(cluster);
                ConfigChanges changes = new ConfigChanges(cluster.addresses(), "by-kafka")) {
            for (int node = 1; node <= 3; node++) {
                changes.awaitMore(LIMIT, Scale.of(5, CHANGES_BETWEEN));
                replace.accept(node);
            }
            awaitLevel(cluster, MetadataLevel.NEWEST);
            changes.awaitMore(LIMIT, Scale.of(10, 2 * CHANGES_BETWEEN));
            finish(cluster, kafka, mlog);
        }
        aTransactionFollowsTheRecordsOfTheRelease(cluster);
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            assertThat(admin.listGroups().all().get())
                    .filteredOn(group -> group.groupId().startsWith("abandoned-"))
                    .hasSize(groups.accepted());
        }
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

    private static void createTopic(ClusterProcesses cluster, String topic) throws Exception {
        Launch create =
                Launch.bin("topic", "create", "--topic", topic, "--replicas", "3")
                        .with("--addrs", cluster.addresses());
        Commands.run(LIMIT, create).ok();
    }

    private static void upgrade(ClusterProcesses cluster, int node, String... flags)
            throws Exception {
        BrokerProcess broker = cluster.node(node);
        Await.until(
                LIMIT,
                "node-" + node + " is safe to stop",
                () -> broker.http("/safe-to-stop").statusCode() == 200);
        assertThat(broker.stop()).isZero();
        broker.ownProgram();
        broker.start(flags);
        cluster.awaitConverged();
    }

    /** A client may ask any node, and those of the release have a sentence of their own. */
    private static void transactionsAreRefused(ClusterProcesses cluster) {
        Await.until(
                LIMIT,
                "a refusal that names the node to upgrade",
                () -> {
                    try (var producer =
                            KafkaClients.producer(
                                    cluster.addresses(), Map.of("transactional.id", "early"))) {
                        return assertThatThrownBy(producer::initTransactions)
                                .hasMessageContaining("transactions")
                                .actual()
                                .toString()
                                .endsWith("upgrade node-3");
                    }
                });
    }

    private static void aTransactionFollowsTheRecordsOfTheRelease(ClusterProcesses cluster) {
        int before = KafkaClients.readAll(cluster.addresses(), "by-kafka").size();
        try (var producer =
                KafkaClients.producer(cluster.addresses(), Map.of("transactional.id", "late"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("by-kafka", new byte[1]));
            producer.commitTransaction();
        }
        assertThat(KafkaClients.readAll(cluster.addresses(), "by-kafka")).hasSize(before + 1);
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
        kafka.checkAgainst(KafkaClients.readAll(cluster.node(1).address(), "by-kafka"));
        mlog.checkAgainst(KafkaClients.readAll(cluster.node(1).address(), "by-mlog"));
    }
}

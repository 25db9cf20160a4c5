package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.ConfigChanges;
import io.mlog.systemtests.harness.EarlierBuild;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.MlogSink;
import io.mlog.systemtests.harness.NumberWriter;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.memory.AbandonedGroups;
import io.mlog.systemtests.memory.CommitLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running cluster of a released build is upgraded node by node, under load. */
@Tag("slow")
@Timeout(1800)
class UpgradeTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int PER_SECOND = 500;

    /** Nodes compare their metadata after each 1,000 commands. */
    private static final int CHANGES_BETWEEN = 600;

    @TempDir private Path folder;

    @ParameterizedTest(name = "with a cluster key: {0}")
    @ValueSource(booleans = {false, true})
    void nodesOfTheFirstReleaseAreReplacedOneByOneAndThenTheRulesChange(boolean keyed)
            throws Exception {
        EarlierBuild released = EarlierBuild.of("14a1c4c");
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).program(released.bin("server"));
                if (keyed) {
                    cluster.node(node).environment("MLOG_CLUSTER_KEY", "kG7sQ2mZ0xT4vB9nL1pR6wY8");
                }
            }
            cluster.start();
            createTopic(cluster, "by-kafka");
            createTopic(cluster, "by-mlog");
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
                        assertThat(cluster.node(1).answersRaftInClear()).isTrue();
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
                assertThat(cluster.node(node).answersRaftInClear()).isEqualTo(!keyed);
                assertThat(level(cluster.node(node)))
                        .isEqualTo(Integer.toString(MetadataLevel.NEWEST));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"9a7eca6a", "3c7437a1"})
    void nodesOfTheSecondReleaseAreReplacedOneByOne(String commit) throws Exception {
        Path released = EarlierBuild.of(commit).bin("server");
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).program(released);
            }
            cluster.start();
            createTopic(cluster, "by-kafka");
            createTopic(cluster, "by-mlog");
            CommitLoad groups = AbandonedGroups.run(cluster.addresses(), 50);

            try (NumberWriter kafka = kafka(cluster);
                    NumberWriter mlog = mlog(cluster);
                    ConfigChanges changes = new ConfigChanges(cluster.addresses(), "by-kafka")) {
                for (int node = 1; node <= 3; node++) {
                    changes.awaitMore(LIMIT, CHANGES_BETWEEN);
                    upgrade(cluster, node);
                }
                changes.awaitMore(LIMIT, 2 * CHANGES_BETWEEN);

                finish(cluster, kafka, mlog);
                aTransactionFollowsTheRecordsOfTheRelease(cluster);
            }
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                assertThat(admin.listGroups().all().get()).hasSize(groups.accepted());
            }
        }
    }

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
            assertThat(refused.err()).contains("format 2");
            broker.ownProgram();
            broker.start();
            assertThat(KafkaClients.readAll(broker.address(), "orders")).isNotEmpty();
        }
    }

    private static void createTopic(ClusterProcesses cluster, String topic) throws Exception {
        Launch create =
                Launch.bin("topic", "create", "--topic", topic, "--replicas", "3")
                        .with("--addrs", cluster.addresses());
        Commands.run(LIMIT, create).ok();
    }

    private static void upgrade(ClusterProcesses cluster, int node) throws Exception {
        BrokerProcess broker = cluster.node(node);
        Await.until(
                LIMIT,
                "node-" + node + " is safe to stop",
                () -> broker.http("/safe-to-stop").statusCode() == 200);
        assertThat(broker.stop()).isZero();
        broker.ownProgram();
        broker.start();
        cluster.awaitInSync(node, "by-kafka", 3);
        cluster.awaitInSync(node, "by-mlog", 3);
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

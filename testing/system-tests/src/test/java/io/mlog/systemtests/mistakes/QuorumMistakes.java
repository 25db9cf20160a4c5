package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicId;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.tiering.StoreDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters that are lost, or that return with old data. */
abstract class QuorumMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir private Path directory;

    @Test
    void aRecoveredSurvivorServesItsRecordsRejectsTheOldVotersAndGrows() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3)) {
            StoreDirectory store = startTiered(cluster);
            BrokerProcess survivor = cluster.node(1);
            Workload workload = new Workload(survivor.address());
            try (Admin admin = KafkaClients.admin(survivor.address())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("orders", 1, (short) 3)
                                                .configs(Map.of("min.insync.replicas", "3"))))
                        .all()
                        .get();
            }
            workload.write("orders", 0, 50);
            int schemaId = workload.register("int");
            cluster.node(2).kill9();
            cluster.node(3).kill9();
            assertThat(new Why(survivor.address()).await("NO_CONTROLLER").sentence())
                    .contains("mlog cluster recover");

            Launch recover =
                    Launch.bin("mlog", "cluster", "recover", survivor.dataDir().toString());
            assertThat(Commands.run(LIMIT, recover.with("--yes")).err())
                    .contains("stop the broker");
            survivor.kill9();
            var unconfirmed = Commands.run(LIMIT, recover);
            assertThat(unconfirmed.out()).contains("node-2, node-3 must be wiped");
            assertThat(unconfirmed.err()).contains("Cluster: ", "nothing was changed");
            assertThat(Commands.run(LIMIT, recover.with("--yes")).ok().out())
                    .contains("raft.before-recovery.");
            // The state after an interruption between the command's two renames.
            Files.move(
                    survivor.dataDir().resolve("raft"),
                    survivor.dataDir().resolve("raft.recovered"));

            cluster.startAgain(List.of(2, 3));
            new Workload(cluster.node(2).address()).write("later", 0, 10);
            backUp(cluster.node(2));
            survivor.inJvm().start();

            workload.write("orders", 50, 100);
            workload.assertHas("orders", 100);
            assertThat(survivor.http("/schemas/ids/" + schemaId).body()).contains("int");
            assertThat(workload.register("long")).isGreaterThan(1_000_000);

            cluster.node(2).kill9();
            cluster.node(3).kill9();
            Why why = new Why(survivor.address());
            Finding foreign = why.await("FOREIGN_HISTORY");
            try (TestBroker rescue = TestBroker.in(directory.resolve("rescue"))) {
                rescue.flag(store.flags()).start();
                Commands.run(
                                LIMIT,
                                Launch.bin(
                                        "mlog",
                                        "cluster",
                                        "restore",
                                        "--from",
                                        "file://" + store.root(),
                                        "--yes",
                                        "--addrs",
                                        rescue.address()))
                        .ok();
                why.run(foreign, "mlog remote adopt", "--yes").ok();
                backUp(survivor);
                new Workload(rescue.address()).assertHas("later", 10);
            }

            Ran rejected = Commands.run(LIMIT, cluster.node(2).launch());
            assertThat(rejected.err()).contains("is an outdated copy", "lost-in-recovery");
            Folders.delete(cluster.node(2).dataDir());
            Folders.delete(cluster.node(3).dataDir());
            cluster.inJvm().startAgain(List.of(2, 3));
            cluster.awaitConverged();
            Commands.run(
                            LIMIT,
                            Launch.bin(
                                    "topic",
                                    "reassign",
                                    "orders",
                                    "--replication-factor",
                                    "3",
                                    "--addrs",
                                    survivor.address()))
                    .ok();
            cluster.awaitConverged();
            assertThat(survivor.stop()).isZero();
            new Workload(cluster.node(2).address()).assertHas("orders", 100);
        }
    }

    @Test
    void twoSurvivorsOfFiveKeepTheirReplicasAndTheirRemoteStore() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 5)) {
            startTiered(cluster);
            BrokerProcess first = cluster.node(1);
            Workload workload = new Workload(first.address());
            try (AdminClient admin = AdminClient.connect(first.address());
                    Admin kafka = KafkaClients.admin(first.address())) {
                int second =
                        admin.describeCluster().nodes().stream()
                                .filter(node -> node.id().equals("node-2"))
                                .findFirst()
                                .orElseThrow()
                                .brokerId();
                kafka.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(second)))))
                        .all()
                        .get();
            }
            workload.write("orders", 0, 50);
            backUp(first);
            for (int node = 5; node >= 1; node--) {
                cluster.node(node).kill9();
            }

            Commands.run(
                            LIMIT,
                            Launch.bin(
                                    "mlog",
                                    "cluster",
                                    "recover",
                                    first.dataDir().toString(),
                                    "--keep",
                                    "node-2",
                                    "--yes"))
                    .ok();
            cluster.inJvm().startAgain(List.of(1, 2));

            workload.write("orders", 50, 100);
            workload.assertHas("orders", 100);
            backUp(first);
        }
    }

    @Test
    void aRecoveredClusterKeepsTheUploadsOfAnUnknownTopicUntilTheyAreReleased() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3)) {
            StoreDirectory store = startTiered(cluster);
            BrokerProcess survivor = cluster.node(1);
            new Workload(survivor.address()).write("orders", 0, 10);
            backUp(survivor);
            cluster.awaitConverged();
            cluster.kill9();
            // An upload after the last history mark, to a topic that the survivor has missed.
            Path upload;
            try (Stream<Path> clusters = Files.list(store.root())) {
                upload =
                        clusters.filter(each -> Files.isDirectory(each.resolve("logs")))
                                .findAny()
                                .orElseThrow()
                                .resolve("logs/" + new TopicId(9, 9) + "/0")
                                .resolve("0000000001-0000000000-%016x-%020d.data".formatted(1, 0));
            }
            Files.createDirectories(upload.getParent());
            Files.write(upload, new byte[1]);

            String data = survivor.dataDir().toString();
            Commands.run(LIMIT, Launch.bin("mlog", "cluster", "recover", data, "--yes")).ok();
            survivor.inJvm().start();

            Why why = new Why(survivor.address());
            Finding kept = why.await("OBJECTS_CLAIMED");
            assertThat(kept.sentence()).contains("quorum recovery", "an unknown topic");
            assertThat(upload).exists();
            why.run(kept, "mlog remote release").ok();
            why.awaitNo("OBJECTS_CLAIMED");
        }
    }

    private StoreDirectory startTiered(TestCluster cluster) throws Exception {
        StoreDirectory store = StoreDirectory.in(directory);
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.node(node).flag(store.flags()).flag("--remote-storage-default=true");
        }
        cluster.start();
        return store;
    }

    private static void backUp(TestBroker broker) throws Exception {
        Commands.run(LIMIT, Launch.bin("mlog", "cluster", "backup", "--addrs", broker.address()))
                .ok();
    }
}

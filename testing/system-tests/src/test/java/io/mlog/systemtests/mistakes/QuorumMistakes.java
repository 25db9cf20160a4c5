package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
            cluster.start();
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
            assertThat(Commands.run(LIMIT, recover).out())
                    .contains("node-2, node-3 must be wiped", "nothing was changed");
            assertThat(Commands.run(LIMIT, recover.with("--yes")).ok().out())
                    .contains("raft.before-recovery.");
            // The state after an interruption between the command's two renames.
            Files.move(
                    survivor.dataDir().resolve("raft"),
                    survivor.dataDir().resolve("raft.recovered"));

            cluster.startAgain(List.of(2, 3));
            survivor.start();
            workload.write("orders", 50, 100);
            workload.assertHas("orders", 100);
            assertThat(survivor.http("/schemas/ids/" + schemaId).body()).contains("int");
            assertThat(workload.register("long")).isGreaterThan(1_000_000);

            cluster.node(2).kill9();
            cluster.node(3).kill9();
            Ran rejected = Commands.run(LIMIT, cluster.node(2).launch());
            assertThat(rejected.err()).contains("is an outdated copy", "lost-in-recovery");
            Folders.delete(cluster.node(2).dataDir());
            Folders.delete(cluster.node(3).dataDir());
            cluster.startAgain(List.of(2, 3));
            cluster.awaitAllVote();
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
            cluster.awaitInSync(1, "orders", 3);
            assertThat(survivor.stop()).isZero();
            new Workload(cluster.node(2).address()).assertHas("orders", 100);
        }
    }
}

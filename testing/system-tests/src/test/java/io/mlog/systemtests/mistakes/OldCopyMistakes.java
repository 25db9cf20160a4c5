package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One broker of a running cluster is started on an old copy of its data directory. */
abstract class OldCopyMistakes {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir private Path directory;

    @Test
    void anOldCopyOfTheLastInSyncReplicaDoesNotTruncateTheOthers() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3, node -> node == 2)) {
            BrokerProcess restored = cluster.process(2).inJvm();
            cluster.start();

            TestBroker follower = cluster.node(3);
            Workload workload = new Workload(cluster.node(1).address());
            try (Admin admin = KafkaClients.admin(workload.address())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("orders", Map.of(0, List.of(2, 3)))
                                                .configs(Map.of("min.insync.replicas", "1"))))
                        .all()
                        .get();
            }
            workload.write("orders", 0, 10);
            restored.stop();
            Path copy = directory.resolve("copy");
            Folders.copy(restored.dataDir(), copy);
            restored.start();
            cluster.awaitConverged();
            workload.write("orders", 10, 100);
            follower.stop();
            // This record, which only the lost directory has, ends the follower's eligibility.
            workload.write("orders", 100, 101);
            restored.stop();
            Folders.delete(restored.dataDir());
            follower.start();

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(Commands.run(LIMIT, restored.launchOn(copy)).err())
                        .contains("is an old copy", "orders-0", "unclean election");
            }
            restored.start();
            try (Admin admin = KafkaClients.admin(workload.address())) {
                admin.electLeaders(ElectionType.UNCLEAN, Set.of(new TopicPartition("orders", 0)))
                        .all()
                        .get();
            }
            cluster.awaitConverged();
            workload.assertHas("orders", 100);
        }
    }
}

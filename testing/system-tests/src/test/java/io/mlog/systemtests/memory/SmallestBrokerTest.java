package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster admits only what its smallest broker can hold, also after a failover. */
@Timeout(300)
class SmallestBrokerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir private Path folder;
    private ClusterProcesses cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = ClusterProcesses.in(folder, 3);
        cluster.node(1).environment("MLOG_HEAP", "1g");
        cluster.node(2).environment("MLOG_HEAP", "1g");
        cluster.node(3).environment("MLOG_HEAP", "64m");
        cluster.start();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void everyAcceptedGroupIsStillListedAndCommitsAfterALargerBrokerIsKilled() throws Exception {
        CommitLoad load = AbandonedGroups.run(cluster.addresses(), 800);
        assertThat(load.accepted()).isGreaterThan(200);
        assertThat(load.rejected()).isPositive();

        cluster.node(1).kill9();

        Launch list = Launch.bin("mlog", "group", "list", "--addrs", cluster.node(3).address());
        Await.until(
                LIMIT, "the failure is known", () -> cluster.describe(3).contains("\"failed\""));
        assertThat(
                        Commands.run(LIMIT, list)
                                .ok()
                                .out()
                                .lines()
                                .filter(line -> line.contains("abandoned-")))
                .hasSize(load.accepted());
        assertThat(AbandonedGroups.run(cluster.node(3).address(), 100))
                .isEqualTo(new CommitLoad(100, 0));
        assertThat(cluster.node(3).http("/metrics").body()).contains("\nmlog_groups_unloaded 0");
    }

    @Test
    void concurrentTopicsAndAReassignmentCannotOverfillTheSmallBroker() throws Exception {
        try (Admin admin = KafkaClients.patientAdmin(cluster.addresses())) {
            int small = id(admin, 3);
            List<NewTopic> topics =
                    IntStream.range(0, 3).mapToObj(n -> on(small, "small-" + n, 1_200)).toList();
            assertThat(admin.createTopics(topics).values().values())
                    .filteredOn(SmallestBrokerTest::isRejected)
                    .hasSize(1);

            admin.createTopics(List.of(on(id(admin, 1), "large", 1_200))).all().get();
            Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
            for (int partition = 0; partition < 1_200; partition++) {
                moves.put(
                        new TopicPartition("large", partition),
                        Optional.of(new NewPartitionReassignment(List.of(small))));
            }
            assertThatThrownBy(admin.alterPartitionReassignments(moves).all()::get)
                    .hasMessageContainingAll("node-3", "MLOG_HEAP");
        }
        assertThat(cluster.node(3).process().isAlive()).isTrue();
    }

    private int id(Admin admin, int node) throws Exception {
        return admin.describeCluster().nodes().get().stream()
                .filter(each -> each.port() == cluster.node(node).rpcPort())
                .map(Node::id)
                .findAny()
                .orElseThrow();
    }

    private static NewTopic on(int broker, String topic, int partitions) {
        return new NewTopic(
                topic,
                IntStream.range(0, partitions)
                        .boxed()
                        .collect(Collectors.toMap(n -> n, _ -> List.of(broker))));
    }

    private static boolean isRejected(Future<Void> creation) {
        try {
            creation.get();
            return false;
        } catch (ExecutionException | InterruptedException e) {
            assertThat(e).hasCauseInstanceOf(PolicyViolationException.class);
            return true;
        }
    }
}

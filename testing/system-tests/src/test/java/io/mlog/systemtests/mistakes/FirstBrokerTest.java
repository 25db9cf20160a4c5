package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A single broker with a topic grows to three brokers, and then loses its disk. It has no {@code
 * peer}, and the topic has the default replication factor.
 */
@Timeout(300)
final class FirstBrokerTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String PRODUCE =
            "{\"id\":1,\"type\":\"Produce\",\"topic\":\"stray\",\"text\":\"a\"}";

    private final List<TestBroker> others = new ArrayList<>();
    @TempDir private Path directory;
    private BrokerProcess first;
    private String clusterId;

    @BeforeEach
    void grow() throws Exception {
        first = BrokerProcess.in(directory.resolve("1")).flag("--node-id", "node-1").inJvm();
        first.start();
        new Workload(first.address()).write("orders", 0, 100);
        clusterId = clusterOf(first);
        for (int node = 2; node <= 3; node++) {
            others.add(
                    TestBroker.in(directory.resolve(Integer.toString(node)))
                            .flag("--node-id", "node-" + node, "--peer", first.gossipAddress()));
            others.getLast().start();
        }
        awaitThreeReplicas();
        first.stop();
        Folders.delete(first.dataDir());
    }

    @AfterEach
    void stop() {
        first.close();
        others.forEach(TestBroker::close);
    }

    @Test
    void itRejoinsWithoutServingASecondClusterAndNoRecordIsLost() throws Exception {
        new Workload(others.getFirst().address()).assertHas("orders", 100);

        first.asProcess().start();

        assertThat(clusterOf(first)).as(first.output()).isEqualTo(clusterId);
        awaitThreeReplicas();
        assertThat(new Why(first.address()).findings())
                .extracting(Finding::cause)
                .doesNotContain("DATA_SET_ASIDE");
    }

    @Test
    void theRecordsThatItAcknowledgedWhileTheOthersWereOfflineCanBeUndeleted() throws Exception {
        first.asProcess();
        serveASecondCluster();

        startOthers();

        Await.until(LIMIT, "node-1 has rejoined", () -> clusterOf(first).equals(clusterId));
        awaitThreeReplicas();
        Why why = new Why(first.address());
        why.run(why.await("DATA_SET_ASIDE"), "mlog topic undelete stray", "--yes").ok();
        new Workload(first.address()).assertHas("stray-undeleted", 10);
        new Workload(first.address()).assertHas("orders", 100);
    }

    @Test
    void afterARestartOfTheSecondClusterItRejectsWritesAndKeepsItsTopics() throws Exception {
        serveASecondCluster();
        first.stop();
        first.start();
        assertThat(JsonRpc.call(first.rpcPort(), PRODUCE)).contains("ProduceResponse");

        startOthers();

        Await.until(
                LIMIT,
                "the rejection of writes",
                () -> first.http("/ready").body().contains("writes are rejected"));
        assertThat(first.http("/ready").statusCode()).isEqualTo(503);
        assertThat(JsonRpc.call(first.rpcPort(), PRODUCE)).contains("has lost its disk");
        assertThat(new Why(first.address()).await("OTHER_CLUSTER").level())
                .isEqualTo(Finding.PROBLEM);
        assertThat(clusterOf(first)).isNotEqualTo(clusterId);
    }

    private void serveASecondCluster() throws Exception {
        for (TestBroker other : others) {
            other.stop();
        }
        first.start();
        new Workload(first.address()).write("stray", 0, 10);
    }

    /** Neither broker is ready before the other one has started. */
    private void startOthers() throws Exception {
        var second = new FutureTask<>(others.getFirst()::start);
        Thread.ofPlatform().start(second);
        others.getLast().start();
        second.get();
    }

    private void awaitThreeReplicas() {
        Await.until(
                LIMIT,
                "three voters, and three in-sync replicas",
                () -> {
                    try (AdminClient admin = AdminClient.connect(first.address())) {
                        return admin.describeTopic("orders").partitions().getFirst().isr().size()
                                        == 3
                                && admin.describeCluster().nodes().stream()
                                                .filter(it -> it.roles().contains("voter"))
                                                .count()
                                        == 3;
                    }
                });
    }

    private static String clusterOf(TestBroker broker) {
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            return admin.describeCluster().clusterId();
        }
    }
}

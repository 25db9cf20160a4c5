package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After the barrier, a test can read from any running broker without a further wait. */
class BarrierTest {
    private static final String TOPIC = "orders";

    @Test
    void everyBrokerHasActedOnAStartAChangeAKillAndARestart(@TempDir Path directory)
            throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3).inJvm();
                AdminClient admin = AdminClient.connect(cluster.addresses())) {
            cluster.start();
            admin.createTopic(TOPIC, 1, 3, Map.of());
            cluster.awaitConverged();
            assertServedBy(cluster, cluster.nodes());

            int leader = cluster.asProcess(() -> cluster.leader(1, TOPIC));
            assertThat(cluster.leader(1, TOPIC)).isEqualTo(leader);
            cluster.node(leader).kill9();
            cluster.awaitConverged();
            assertServedBy(
                    cluster, cluster.nodes().stream().filter(node -> node != leader).toList());

            cluster.inJvm().startAgain(List.of(leader));
            cluster.awaitConverged();
            assertServedBy(cluster, cluster.nodes());
        }
    }

    @Test
    void aClusterWithoutARunningBrokerHasNotConverged(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3)) {
            assertThatThrownBy(cluster::awaitConverged)
                    .hasMessageContaining("no broker is running");
        }
    }

    private static void assertServedBy(TestCluster cluster, List<Integer> running)
            throws Exception {
        for (int node : running) {
            assertThat(cluster.leader(node, TOPIC)).isIn(running);
            assertThat(cluster.view().inSync(node, TOPIC, 0)).isEqualTo(running.size());
            assertThat(cluster.view().copy(node, TOPIC, 0)).isPresent();
        }
    }
}

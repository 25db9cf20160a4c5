package io.mlog.systemtests;

import static io.mlog.systemtests.harness.DeletedRecords.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.DeletedRecords;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records do not come back after DeleteRecords was acknowledged. */
@Timeout(180)
class DeletedRecordsTest {
    private static final String TOPIC = "people";

    @TempDir private Path folder;

    @Test
    void aSingleBrokerIsKilledRightAfterTheResponse() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.start();
            DeletedRecords.fill(broker.address(), TOPIC, 1, "os");

            String response =
                    JsonRpc.call(
                            broker.rpcPort(),
                            "{\"id\":1,\"type\":\"DeleteRecords\",\"topic\":\"%s\",\"beforeOffset\":%d}"
                                    .formatted(TOPIC, START));
            broker.kill9();
            broker.start();

            assertThat(response).contains("DeleteRecordsResponse");
            assertThat(DeletedRecords.logStart(broker.rpcPort(), TOPIC)).isEqualTo(START);
        }
    }

    @Test
    void theLeaderOfAnIdlePartitionStops() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3)) {
            cluster.start();
            DeletedRecords.fill(cluster.addresses(), TOPIC, 3, "group");
            deleteAndStopTheLeader(cluster, TOPIC);
        }
    }

    private static void deleteAndStopTheLeader(TestCluster cluster, String topic) throws Exception {
        cluster.awaitConverged();
        int leader = cluster.leader(1, topic);

        DeletedRecords.delete(cluster.addresses(), topic);
        cluster.node(leader).stop();

        for (int node = 1; node <= 3; node++) {
            if (node != leader) {
                assertThat(DeletedRecords.logStart(cluster.node(node).rpcPort(), topic))
                        .as("log start offset of node %d", node)
                        .isEqualTo(START);
            }
        }
    }
}

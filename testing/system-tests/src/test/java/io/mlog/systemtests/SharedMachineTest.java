package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class SharedMachineTest {
    @Test
    void brokersOnOneMachineAreReportedOnce(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).flag("--machine=" + (node == 2 ? "small" : "large"));
            }
            cluster.start();
            try (AdminClient admin = AdminClient.connect(cluster.node(1).address())) {
                Await.eventually(() ->
                        !shared(admin).isEmpty() && !new Inspector(admin).survey().isPartial());

                assertThat(shared(admin))
                        .singleElement()
                        .extracting(Finding::sentence)
                        .asString()
                        .startsWith("The brokers node-1, node-3 run on the same machine, large,");
            }
        }
    }

    private static List<Finding> shared(AdminClient admin) {
        return new Inspector(admin)
                .survey().findings().stream()
                        .filter(each -> each.cause().equals("SHARED_MACHINE"))
                        .toList();
    }
}

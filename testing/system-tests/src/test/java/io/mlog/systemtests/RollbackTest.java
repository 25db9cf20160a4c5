package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.EarlierBuild;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.NumberWriter;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster returns from a held upgrade to 0.2.0, one broker at a time and under load. */
@Tag("scaled")
@Timeout(1800)
@CpuHeavy
class RollbackTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TOPIC = "by-kafka";
    private static final int UPGRADED = Scale.of(1, 3);

    @TempDir private Path folder;

    @Test
    void theLastReleaseServesEverythingThatUpgradedBrokersWrote() throws Exception {
        Path released = EarlierBuild.of("3c7437a1").bin("server");
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            UpgradeTest.startRelease(cluster, "3c7437a1", true);
            try (UpgradeApplications applications = new UpgradeApplications(cluster);
                    NumberWriter writer =
                            new NumberWriter(
                                    "kafka",
                                    new KafkaSink(cluster.addresses(), TOPIC),
                                    Scale.of(20, 500))) {
                applications.start();
                for (int node = 1; node <= UPGRADED; node++) {
                    BrokerProcess broker = safeToStop(cluster.node(node));
                    assertThat(broker.stop()).isZero();
                    broker.ownProgram();
                    broker.start("--max-metadata-version", "10");
                    applications.useEveryBroker();
                }
                for (int node = UPGRADED; node >= 1; node--) {
                    BrokerProcess broker = safeToStop(cluster.node(node));
                    if (node == 2) {
                        broker.kill9();
                    } else {
                        assertThat(broker.stop()).isZero();
                    }
                    broker.program(released).start();
                    cluster.awaitConverged();
                    applications.useEveryBroker();
                }
                assertThat(writer.finish()).isPositive();
                writer.checkAgainst(KafkaClients.readAll(cluster.addresses(), TOPIC));
            }
        }
    }

    private static BrokerProcess safeToStop(BrokerProcess broker) {
        Await.until(
                LIMIT,
                broker.address() + " is safe to stop",
                () -> broker.http("/safe-to-stop").statusCode() == 200);
        return broker;
    }
}

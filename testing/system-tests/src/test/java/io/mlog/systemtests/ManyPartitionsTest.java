package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Up to a thousand partitions with three replicas each on three brokers of this machine. */
@Tag("scaled")
@Timeout(600)
class ManyPartitionsTest {
    private static final int PARTITIONS = Scale.of(100, 1_000);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir private Path folder;

    @Test
    void manyPartitionsAreCreatedAndFailOver() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3, node -> node == 2)) {
            cluster.start();
            create(cluster);
            cluster.awaitConverged();
            failOver(cluster);

            assertThat(cluster.describeTopic(1, "many").split("\"leaderNodeId\":\"node-[13]\""))
                    .hasSize(PARTITIONS + 1);
        }
    }

    static void create(TestCluster cluster) throws Exception {
        Commands.run(
                        LIMIT,
                        Launch.bin("topic", "create", "--addrs", cluster.addresses())
                                .with("--topic", "many", "--replicas", "3")
                                .with("--partitions", Integer.toString(PARTITIONS)))
                .ok();
    }

    /** Kills node-2, and waits until the other brokers lead all partitions. */
    static void failOver(TestCluster cluster) {
        cluster.process(2).kill9();
        Await.until(
                LIMIT,
                "others lead all partitions",
                () -> {
                    String topic = cluster.describeTopic(1, "many");
                    return !topic.contains("\"leaderNodeId\":\"node-2\"")
                            && !topic.contains("\"leaderNodeId\":null");
                });
    }
}

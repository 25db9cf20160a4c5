package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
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
    private static final Pattern IN_SYNC = Pattern.compile("\"isr\":\\[(\"node-\\d\",?){3}]");

    @TempDir private Path folder;

    @Test
    void manyPartitionsAreCreatedAndFailOver() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            cluster.start();
            create(cluster);
            awaitInSync(cluster);
            failOver(cluster);

            assertThat(cluster.describeTopic(1, "many").split("\"leaderNodeId\":\"node-[13]\""))
                    .hasSize(PARTITIONS + 1);
        }
    }

    static void create(ClusterProcesses cluster) throws Exception {
        Commands.run(
                        LIMIT,
                        Launch.bin("topic", "create", "--addrs", cluster.addresses())
                                .with("--topic", "many", "--replicas", "3")
                                .with("--partitions", Integer.toString(PARTITIONS)))
                .ok();
    }

    static void awaitInSync(ClusterProcesses cluster) {
        Await.until(
                LIMIT,
                "all are in sync",
                () ->
                        IN_SYNC.matcher(cluster.describeTopic(1, "many")).results().count()
                                == PARTITIONS);
    }

    /** Kills node-2, and waits until the other brokers lead all partitions. */
    static void failOver(ClusterProcesses cluster) {
        cluster.node(2).kill9();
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

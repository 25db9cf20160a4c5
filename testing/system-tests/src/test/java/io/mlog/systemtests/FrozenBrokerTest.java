package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.HeapBallast;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.ObservedTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real brokers tell a frozen process from one that is busy, pauses, or collects its heap. */
@Tag("scaled")
class FrozenBrokerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final int NODES = 3;
    private static final int BUDGET_PERCENT = 60;

    /** In CI, the other tests are the busy processes. */
    private static final int BUSY_PROCESSES = Launch.CI_SCALE ? 0 : 4;

    /** Each round takes two seconds. */
    private static final int ROUNDS = Scale.of(NODES, 300);

    @TempDir private Path folder;

    @Test
    @Timeout(1200)
    void onlyAFrozenBrokerIsFenced() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, NODES)) {
            for (int node = 1; node <= NODES; node++) {
                cluster.node(node).logTo(logOf(node));
            }
            if (!Launch.CI_SCALE) {
                cluster.node(1)
                        .environment("MLOG_HEAP", "2g")
                        .jvmOptions(HeapBallast.option(folder, BUDGET_PERCENT));
            }
            cluster.start();
            try (ObservedTopic topic = ObservedTopic.create(cluster, TOPIC, NODES)) {
                topic.write(
                        new KafkaSink(cluster.addresses(), TOPIC),
                        Duration.ofMillis(Scale.of(100, 10)));
                topic.awaitProgress(LIMIT);
                List<String> atStart = fences();

                collectGarbage(cluster.node(1).process());
                pauseInTurnOnABusyMachine(cluster);
                collectGarbage(cluster.node(1).process());
                topic.awaitProgress(LIMIT);
                assertThat(fences()).isEqualTo(atStart);

                cluster.awaitConverged();
                cluster.node(2).pause();
                // On CI's overloaded machine, the witnesses may abstain until the session expires.
                String reason = Launch.CI_SCALE ? "fenced: no " : "fenced: no response to pings";
                Await.until(
                        LIMIT,
                        reason,
                        () -> fences().stream().anyMatch(line -> line.contains(reason)));
                cluster.node(2).resume();
                topic.awaitProgress(LIMIT);
                assertThat(topic.judge(LIMIT)).isEmpty();
            }
        }
    }

    private static void pauseInTurnOnABusyMachine(ClusterProcesses cluster) throws Exception {
        List<Child> busy = new ArrayList<>();
        try {
            while (busy.size() < BUSY_PROCESSES) {
                busy.add(Child.start(Launch.of("sh", "-c", "while :; do :; done")));
            }
            // One shell sends both signals, so that a pause of this JVM cannot lengthen the
            // broker's.
            Launch pause = Launch.of("sh", "-c", "kill -STOP $0; sleep 1; kill -CONT $0; sleep 1");
            for (int round = 0; round < ROUNDS; round++) {
                long pid = cluster.node(round % NODES + 1).process().pid();
                Commands.run(LIMIT, pause.with(Long.toString(pid))).ok();
            }
        } finally {
            busy.forEach(Child::close);
        }
    }

    private static void collectGarbage(Child broker) throws Exception {
        if (!Launch.CI_SCALE) {
            String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            Commands.run(LIMIT, Launch.of(jcmd, Long.toString(broker.pid()), "GC.run")).ok();
        }
    }

    private List<String> fences() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            lines.addAll(Files.readAllLines(logOf(node)));
        }
        return lines.stream().filter(line -> line.contains(" is fenced: ")).toList();
    }

    private Path logOf(int node) {
        return folder.resolve("node-" + node + ".log");
    }
}

package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.disk.FailingFileStore;
import io.mlog.systemtests.disk.FailingFileStore.State;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.ObservedTopic;
import io.mlog.systemtests.harness.SteadyWriter;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The disk of one broker of three fails while Kafka's client writes at acks=all: that broker steps
 * back, and writing goes on with the others. Each node leads a partition.
 */
class BadDiskTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration EVERY = Duration.ofMillis(5);
    private static final int NODES = 3;
    private static final int EX_IOERR = 74;

    @TempDir private Path folder;
    private ClusterProcesses cluster;
    private ClusterView view;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = ClusterProcesses.in(folder, NODES);
        for (int node = 1; node <= NODES; node++) {
            cluster.node(node).disk("failing");
        }
        cluster.start();
        view = new ClusterView(cluster);
    }

    @AfterEach
    void endCluster() {
        cluster.close();
    }

    @Test
    @Timeout(300)
    void aBrokerRecoversFromAFullOrStalledDiskAndExitsOnAReadOnlyDisk() throws Exception {
        try (ObservedTopic topic = ObservedTopic.create(cluster, "orders", NODES)) {
            SteadyWriter writer = topic.write(new KafkaSink(cluster.addresses(), "orders"), EVERY);
            for (State state : new State[] {State.FULL, State.STALLED}) {
                int node = view.leader(1, "orders", 0).orElseThrow();
                int other = node % NODES + 1;
                writer.awaitProgress(LIMIT);
                long began = System.nanoTime();
                become(node, state);
                awaitLeads(other, node, 0);
                writer.awaitProgress(LIMIT);
                System.out.printf(
                        "node-%d is %s: every partition is written again after %d ms%n",
                        node, state, Duration.ofNanos(System.nanoTime() - began).toMillis());

                become(node, State.SOUND);
                cluster.awaitConverged();
                awaitLeads(other, node, 1);
            }
            assertThat(topic.judge(LIMIT)).isEmpty();
        }
        assertThatAReadOnlyDiskEndsTheBroker();
    }

    /** The return takes most of a minute, so only the slow run waits for it. */
    @Test
    @Tag("scaled")
    @Timeout(300)
    void aBrokerWithASlowDiskHandsOverItsLeadershipsAndIsNamed() throws Exception {
        try (ObservedTopic topic = ObservedTopic.create(cluster, "orders", NODES)) {
            SteadyWriter writer = topic.write(new KafkaSink(cluster.addresses(), "orders"), EVERY);
            int node = view.awaitController(LIMIT, 1);
            int other = node % NODES + 1;
            writer.awaitProgress(LIMIT);

            become(node, State.SLOW);

            awaitLeads(other, node, 0);
            for (int partition = 0; partition < NODES; partition++) {
                int index = partition;
                Await.until(LIMIT, "an ISR of two", () -> view.inSync(other, "orders", index) == 2);
            }
            Await.until(
                    LIMIT, "another controller", () -> view.awaitController(LIMIT, other) != node);
            writer.awaitProgress(LIMIT);
            assertThat(findings(node))
                    .contains("DISK_SLOW", cluster.node(node).dataDir() + " is slow");

            if (Scale.of(0, 1) == 1) {
                become(node, State.SOUND);
                cluster.awaitConvergedExceptIsrs();
                Await.until(
                        LIMIT.multipliedBy(2),
                        "full ISRs",
                        () -> view.isAllInSync(other, "orders"));
                awaitLeads(other, node, 1);
                assertThat(topic.judge(LIMIT)).isEmpty();
                assertThatNothingMovesIfAllDisksAreSlow();
            }
            assertThat(topic.violations()).isEmpty();
        }
    }

    private void assertThatNothingMovesIfAllDisksAreSlow() throws Exception {
        for (int node : cluster.nodes()) {
            become(node, State.SLOW);
        }
        for (int node : cluster.nodes()) {
            Await.until(LIMIT, "a finding", () -> findings(node).contains("keeps its leaderships"));
        }
        assertThat(view.isAllInSync(1, "orders")).isTrue();
    }

    private String findings(int node) throws Exception {
        return JsonRpc.call(cluster.node(node).rpcPort(), "{\"id\":1,\"type\":\"ListFindings\"}");
    }

    private void assertThatAReadOnlyDiskEndsTheBroker() throws Exception {
        BrokerProcess broker = cluster.node(2);

        become(2, State.READ_ONLY);

        assertThat(broker.process().awaitExit(LIMIT)).isEqualTo(EX_IOERR);
        assertThat(broker.process().output())
                .contains(broker.dataDir() + " is no longer writable")
                .contains("Read-only file system");
    }

    private void become(int node, State state) throws Exception {
        FailingFileStore.become(cluster.node(node).dataDir(), state);
    }

    /** Waits until the node leads so many partitions, as another one knows. */
    private void awaitLeads(int asked, int node, int count) {
        Await.until(
                LIMIT,
                "node-%d to lead %d partitions".formatted(node, count),
                () -> {
                    int leads = 0;
                    for (int partition = 0; partition < NODES; partition++) {
                        leads += view.leader(asked, "orders", partition).orElse(0) == node ? 1 : 0;
                    }
                    return leads == count;
                });
    }
}

package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cluster.raft.files.BootstrapMark;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A first node that loses its disk rejoins its cluster. Real processes. */
@Timeout(300)
class BootstrapTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir private Path folder;

    @Test
    void theEmptiedFirstNodeWaitsForPausedPeersAndJoinsThem() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            cluster.node(1).flag("--bootstrap");
            cluster.startAgain();
            rejoinsPausedPeers(cluster);
        }
    }

    @Test
    void expectedNodesKilledDuringTheBootstrapFormOneClusterThatOutlivesTheFirstNodesDisk()
            throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            expectThree(cluster);
            Path raft = cluster.node(1).dataDir().resolve("raft");
            try (Child _ = Child.start(cluster.node(3).launch());
                    Child _ = Child.start(cluster.node(2).launch());
                    Child first = Child.start(cluster.node(1).launch())) {
                Await.untilTransient(
                        LIMIT, "node-1 begins the bootstrap", () -> Files.exists(raft));
                first.kill();
            }

            cluster.startAgain();

            assertThat(clusterId(cluster, 1))
                    .isEqualTo(clusterId(cluster, 2))
                    .isEqualTo(clusterId(cluster, 3));
            rejoinsPausedPeers(cluster);
        }
    }

    @Test
    void aNodeWithPeersThatCrashedBeforeCreatingItsMetadataLogContinuesTheBootstrap()
            throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            expectThree(cluster);
            cluster.startAgain();
            String clusterId = clusterId(cluster, 1);
            cluster.kill9();
            Path raft = cluster.node(1).dataDir().resolve("raft");
            Folders.delete(raft);
            new BootstrapMark(raft, clusterId).set();
            Folders.delete(cluster.node(2).dataDir());
            Folders.delete(cluster.node(3).dataDir());

            cluster.inJvm().startAgain();

            assertThat(clusterId(cluster, 3)).isEqualTo(clusterId);
        }
    }

    private static void expectThree(TestCluster cluster) {
        for (int node = 1; node <= 3; node++) {
            TestBroker broker = cluster.node(node);
            broker.flag("--bootstrap-expect", "3", "--peer", "localhost:" + broker.gossipPort());
        }
    }

    private static void rejoinsPausedPeers(ClusterProcesses cluster) throws Exception {
        BrokerProcess first = cluster.node(1);
        String clusterId = clusterId(cluster, 2);
        // The peers can elect a controller only after the end of their promotion has reached them.
        cluster.awaitConverged();
        first.kill9();
        Folders.delete(first.dataDir());
        cluster.node(2).pause();
        cluster.node(3).pause();
        try (Child emptied = Child.start(first.launch())) {
            // The first log line about the wait comes after ten seconds.
            Await.until(
                    LIMIT,
                    "a decision",
                    () ->
                            emptied.output().contains("has not responded")
                                    || first.http("/ready").statusCode() == 200);
            assertThat(first.http("/ready").statusCode()).isEqualTo(503);
            cluster.node(2).resume();
            cluster.node(3).resume();
            try {
                Await.until(
                        LIMIT, "node-1 is ready", () -> first.http("/ready").statusCode() == 200);
            } catch (AssertionError e) {
                throw new AssertionError(
                        emptied.output()
                                + cluster.node(2).process().output()
                                + cluster.node(3).process().output(),
                        e);
            }
            assertThat(clusterId(cluster, 1)).isEqualTo(clusterId);
        }
    }

    private static String clusterId(TestCluster cluster, int node) throws Exception {
        String id = cluster.describe(node).replaceFirst("(?s).*\"clusterId\":\"([^\"]*)\".*", "$1");
        assertThat(id).startsWith("mlog-");
        return id;
    }
}

package io.mlog.systemtests.chaos;

import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.SecureFiles;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Replaces the secrets of a secure cluster as docs/operations/certificates.md tells. One thread.
 */
final class SecretChanges {
    private final Stage stage;
    private final FaultyCluster cluster;

    /** Empty while the nodes have that of their files. */
    private Optional<String> key = Optional.empty();

    SecretChanges(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
    }

    /** Open connections would go on with the old ones. */
    void renewCertificates(Step step) throws Exception {
        stage.begin(step, "new certificates for all");
        files().renewServed();
        cluster.nodes().forEach(cluster::resetConnections);
    }

    void replaceKey(Step step, int killed) throws Exception {
        stage.begin(step, "a new cluster key, with kill -9 of node-" + killed);
        String old = key.orElse(files().clusterKey());
        String next = UUID.randomUUID().toString();
        for (String keys : List.of(old + "," + next, next + "," + old, next)) {
            for (int node : cluster.nodes()) {
                if (node == killed) {
                    cluster.kill9(node);
                } else {
                    cluster.stop(node);
                }
                cluster.node(node).environment("MLOG_CLUSTER_KEY", keys);
                cluster.startAgain(List.of(node));
                stage.awaitProgress();
            }
        }
        key = Optional.of(next);
    }

    private SecureFiles files() {
        return cluster.secureFiles().orElseThrow();
    }
}

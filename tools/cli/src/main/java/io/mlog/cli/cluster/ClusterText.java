package io.mlog.cli.cluster;

import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeCluster;
import java.util.stream.Collectors;

/** The description of a cluster for people. */
public final class ClusterText {
    private ClusterText() {}

    /** The brokers as a table, followed by their problems. */
    public static String describe(DescribeCluster.Response cluster) {
        Table nodes =
                new Table(
                        "NODE",
                        "BROKER ID",
                        "ADDRESS",
                        "STATE",
                        "ROLES",
                        "REPLICAS",
                        "LEADERS",
                        "OUT OF SYNC",
                        "LAG",
                        "VERSION");
        for (DescribeCluster.Node node : cluster.nodes()) {
            nodes.row(
                    node.id(),
                    node.brokerId(),
                    node.addr(),
                    state(node),
                    String.join(",", node.roles()),
                    node.replicas(),
                    node.leads(),
                    node.outOfSync(),
                    node.lag().isPresent() ? node.lag().getAsLong() : "-",
                    node.version());
        }
        return "cluster %s   controller %s   term %d   voters %s\n\n%s\n%s\n%s"
                .formatted(
                        cluster.clusterId()
                                + cluster.clusterName().map(name -> " (" + name + ")").orElse(""),
                        cluster.raft().leader().orElse("none"),
                        cluster.raft().term(),
                        String.join(",", cluster.raft().voters()),
                        nodes.text(),
                        replication(cluster),
                        cluster.nodes().stream()
                                .map(ClusterText::problems)
                                .collect(Collectors.joining()));
    }

    private static String replication(DescribeCluster.Response cluster) {
        int outOfSync = cluster.nodes().stream().mapToInt(DescribeCluster.Node::outOfSync).sum();
        if (outOfSync > 0) {
            return Plural.of(outOfSync, "replica is", "replicas are") + " not in sync";
        }
        return cluster.raft().leader().isPresent()
                ? "all replicas are in sync"
                : "there is no controller, so the ISRs may be out of date: run 'mlog why cluster'";
    }

    /** A line for each problem; a node that does not answer may have unknown ones. */
    private static String problems(DescribeCluster.Node node) {
        if (node.state().equals("failed")) {
            return "";
        }
        return node.problems()
                .map(own ->
                        own.stream()
                                .map(problem -> Printable.of(node.id() + ": " + problem) + "\n")
                                .collect(Collectors.joining()))
                .orElse(Printable.of(node.id()) + " did not report its health\n");
    }

    private static String state(DescribeCluster.Node node) {
        if (!node.leaving()) {
            return node.state();
        }
        return node.state().equals("up") ? "leaving" : node.state() + ",leaving";
    }
}

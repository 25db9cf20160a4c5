package io.mlog.benchmarks.failover;

import io.mlog.benchmarks.brokers.Candidate.Node;
import io.mlog.benchmarks.brokers.Cluster;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;

/** Which nodes of a cluster lead: its metadata, and the partitions of a topic. */
record Leaders(Cluster cluster, String topic) {
    /** The number of the controller's node, once the quorum can survive a failure. */
    int controller() throws InterruptedException {
        cluster.await(
                "three brokers are voters",
                () ->
                        cluster.admin().describeMetadataQuorum().quorumInfo().get().voters().size()
                                >= 3);
        int[] leader = new int[1];
        cluster.await(
                "somebody leads the metadata",
                () -> {
                    leader[0] =
                            cluster.candidate()
                                    .metadataLeader(cluster.admin(), cluster.nodes().getFirst());
                    return leader[0] > 0;
                });
        return leader[0];
    }

    int notController() throws InterruptedException {
        return controller() % cluster.nodes().size() + 1;
    }

    /** Gives each partition back to its preferred leader. */
    void restorePreferred() throws InterruptedException {
        cluster.await(
                topic + " has its preferred leaders",
                Cluster.DESCRIBE_POLL,
                () -> {
                    electPreferred();
                    return cluster.partitions(topic).stream()
                            .allMatch(each -> each.replicas().getFirst().equals(each.leader()));
                });
    }

    /** A partition that the node leads, which is given its own back when it has lost it. */
    int partitionOf(int id) throws InterruptedException {
        OptionalInt[] found = {OptionalInt.empty()};
        cluster.await(
                "node " + id + " leads a partition",
                () -> {
                    found[0] = firstLedBy(id);
                    if (found[0].isEmpty()) {
                        electPreferred();
                    }
                    return found[0].isPresent();
                });
        return found[0].orElseThrow();
    }

    private OptionalInt firstLedBy(int id) throws InterruptedException, ExecutionException {
        Map<Integer, Integer> ids = idsByPort();
        return cluster.partitions(topic).stream()
                .filter(each ->
                        each.leader() != null && ids.getOrDefault(each.leader().port(), 0) == id)
                .mapToInt(TopicPartitionInfo::partition)
                .findFirst();
    }

    /** Products number their brokers as they like; ports tell them apart. */
    private Map<Integer, Integer> idsByPort() {
        return cluster.nodes().stream().collect(Collectors.toMap(Node::clientPort, Node::id));
    }

    private void electPreferred() throws InterruptedException {
        try {
            cluster.admin().electLeaders(ElectionType.PREFERRED, null).all().get();
        } catch (ExecutionException e) {
            // It is asked again: the replica is not in sync yet.
        }
    }
}

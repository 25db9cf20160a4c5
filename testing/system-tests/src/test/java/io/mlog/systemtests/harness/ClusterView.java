package io.mlog.systemtests.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.fixtures.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.StringJoiner;
import org.apache.kafka.common.utils.Utils;

/** What the nodes of a cluster say about it, each asked on its own port. Nodes count from 1. */
public final class ClusterView {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final TestCluster cluster;

    public ClusterView(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * A node's own copy of a partition.
     *
     * @param highWatermark as this node knows it
     */
    public record Copy(long highWatermark, long logEndOffset) {}

    /** The node that leads the partition, as {@code asked} knows. */
    public OptionalInt leader(int asked, String topic, int partition) throws Exception {
        return number(partition(asked, topic, partition).path("leaderNodeId"));
    }

    /** The same of the partition of an internal topic that keeps a group or a transactional id. */
    public OptionalInt coordinator(int asked, String topic, String key) throws Exception {
        int partitions = describe(asked, topic).path("partitions").size();
        return leader(asked, topic, Utils.abs(key.hashCode()) % partitions);
    }

    /** The leader epoch of that same partition. */
    public int coordinatorEpoch(int asked, String topic, String key) throws Exception {
        int partitions = describe(asked, topic).path("partitions").size();
        return partition(asked, topic, Utils.abs(key.hashCode()) % partitions)
                .required("leaderEpoch")
                .asInt();
    }

    /** The node that leads the metadata, as {@code asked} knows. */
    public OptionalInt raftLeader(int asked) throws Exception {
        return number(JSON.readTree(cluster.describe(asked)).path("raft").path("leader"));
    }

    /** The controller, as {@code asked} knows. Waits if an election is in progress. */
    public int awaitController(Duration limit, int asked) {
        int[] found = new int[1];
        Await.until(
                limit,
                "a controller",
                () -> {
                    found[0] = raftLeader(asked).orElse(0);
                    return found[0] > 0;
                });
        return found[0];
    }

    /** What a node holds of a partition; empty when it holds nothing. */
    public Optional<Copy> copy(int node, String topic, int partition) throws Exception {
        JsonNode log = partition(node, topic, partition).path("log");
        return log.isObject()
                ? Optional.of(
                        new Copy(
                                log.path("highWatermark").asLong(),
                                log.path("logEndOffset").asLong()))
                : Optional.empty();
    }

    /** How many replicas of the partition are in sync, as {@code asked} knows. */
    public int inSync(int asked, String topic, int partition) throws Exception {
        return partition(asked, topic, partition).path("isr").size();
    }

    /** Whether every replica of every partition is in sync, as {@code asked} knows. */
    public boolean isAllInSync(int asked, String topic) throws Exception {
        JsonNode partitions = describe(asked, topic).path("partitions");
        for (JsonNode partition : partitions) {
            if (partition.path("isr").size() < partition.path("replicas").size()) {
                return false;
            }
        }
        return !partitions.isEmpty();
    }

    /** What every node says of the topic, a line each, for the message of a failure. */
    public String tell(String topic) {
        StringJoiner told = new StringJoiner(System.lineSeparator());
        for (int node = 1; node <= cluster.size(); node++) {
            told.add("node-" + node + ": " + tell(node, topic));
        }
        return told.toString();
    }

    private String tell(int node, String topic) {
        try {
            return describe(node, topic).path("partitions").toString();
        } catch (Exception e) {
            return e.toString();
        }
    }

    private JsonNode partition(int asked, String topic, int partition) throws Exception {
        return describe(asked, topic).path("partitions").path(partition);
    }

    private JsonNode describe(int asked, String topic) throws Exception {
        return JSON.readTree(cluster.describeTopic(asked, topic));
    }

    private static OptionalInt number(JsonNode nodeId) {
        return nodeId.isTextual()
                ? OptionalInt.of(Integer.parseInt(nodeId.asText().replace("node-", "")))
                : OptionalInt.empty();
    }
}

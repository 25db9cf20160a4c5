package io.mlog.systemtests.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.fixtures.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Waits until a cluster has converged. Each running broker has then acted on the latest metadata,
 * and reports that:
 *
 * <ul>
 *   <li>exactly these brokers are in service, and one of them is the controller;
 *   <li>all their replicas are in the ISR, unless the test has made that impossible;
 *   <li>the quorum has all its voters, unless a broker is missing.
 * </ul>
 *
 * <p>The barrier uses only requests that every release serves, so it works during upgrades.
 */
final class Barrier {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int MAX_VOTERS = 5;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final TestCluster cluster;
    private final List<Integer> inService;
    private final Set<String> nodeIds;
    private final boolean fullIsrs;

    Barrier(TestCluster cluster, boolean fullIsrs) {
        this.fullIsrs = fullIsrs;
        this.cluster = cluster;
        this.inService =
                cluster.nodes().stream().filter(node -> cluster.node(node).isRunning()).toList();
        this.nodeIds = inService.stream().map(node -> "node-" + node).collect(Collectors.toSet());
    }

    void await() {
        if (inService.isEmpty()) {
            throw new AssertionError("the cluster cannot converge, because no broker is running");
        }
        Await.until(
                LIMIT,
                "the nodes " + inService + " to converge",
                () -> {
                    requireSettled();
                    // A broker reports a change before it has acted on it. A lagging broker may
                    // not have known of a change yet, so the reports are checked again.
                    awaitLatestMetadata();
                    requireSettled();
                    return true;
                });
    }

    /** Throws an exception, which the wait reports if it is the last. */
    private void requireSettled() throws Exception {
        Set<String> controllers = new TreeSet<>();
        for (int node : inService) {
            JsonNode report = JSON.readTree(cluster.describe(node));
            Set<String> up = new TreeSet<>();
            int voters = 0;
            for (JsonNode broker : report.path("nodes")) {
                if (broker.path("state").asText().equals("up")) {
                    up.add(broker.path("id").asText());
                    boolean inSync = broker.path("outOfSync").asInt() == 0;
                    require(inSync || !fullIsrs, "full ISRs", node, report);
                }
                voters += broker.path("roles").toString().contains("\"voter\"") ? 1 : 0;
            }
            require(up.equals(nodeIds), "these brokers in service", node, report);
            require(voters >= expectedVoters(), "all voters", node, report);
            controllers.add(report.path("raft").path("leader").asText());
            require(
                    controllers.size() == 1 && nodeIds.containsAll(controllers),
                    "the common controller",
                    node,
                    report);
        }
    }

    private int expectedVoters() {
        int size = cluster.size();
        return inService.size() < size ? 0 : Math.min(MAX_VOTERS, size - 1 + size % 2);
    }

    /** A change is acknowledged only after one of the brokers has acted on it. */
    private void awaitLatestMetadata() throws IOException {
        long latest = 0;
        for (int node : inService) {
            latest = Math.max(latest, actedOn(node, 0));
        }
        for (int node : inService) {
            actedOn(node, latest);
        }
    }

    /** Waits for this index, and returns the latest one that the broker has acted on. */
    private long actedOn(int node, long index) throws IOException {
        String request = "{\"id\":1,\"type\":\"AwaitMetadata\",\"index\":%d,\"timeoutMs\":10000}";
        JsonNode response =
                JSON.readTree(JsonRpc.call(cluster.node(node).rpcPort(), request.formatted(index)));
        require(response.has("index"), "metadata index " + index, node, response);
        return response.path("index").asLong();
    }

    private static void require(boolean condition, String what, int node, JsonNode report) {
        if (!condition) {
            throw new IllegalStateException(
                    "node-%d does not report %s: %s".formatted(node, what, report));
        }
    }
}

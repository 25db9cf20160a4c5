package io.mlog.systemtests.chaos;

import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.faults.FaultyNetwork;
import io.mlog.systemtests.faults.FaultyNetwork.Port;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** What happens between nodes. The run heals the network after each. One thread. */
final class NetworkFaults {
    /** Between two followers, so that the leader misses one of them before the other. */
    private static final int ONE_BY_ONE_MS = 400;

    private final Stage stage;
    private final FaultyCluster cluster;
    private final FaultyNetwork network;

    NetworkFaults(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
        this.network = cluster.network();
    }

    void isolate(Step step, int node) throws InterruptedException {
        stage.begin(step, "node-" + node + " is cut off from the others");
        network.isolate(node);
        stage.hold(step);
    }

    void cut(Step step, int node, int other) throws InterruptedException {
        stage.begin(step, "nothing passes between node-" + node + " and node-" + other);
        network.cut(node, other);
        stage.hold(step);
    }

    void cutOneWay(Step step, int from, int to) throws InterruptedException {
        stage.begin(step, "what node-" + from + " sends does not arrive at node-" + to);
        network.cutOneWay(from, to);
        stage.hold(step);
    }

    /** Raft, gossip and clients go on, so that nobody takes the leader for dead; yet it must go. */
    void cutReplication(Step step, int leader, boolean fromFollowers) throws InterruptedException {
        stage.begin(
                step,
                fromFollowers
                        ? "what followers ask of node-" + leader + ", which leads, does not arrive"
                        : "what node-"
                                + leader
                                + ", which leads, answers followers does not arrive");
        for (int follower : cluster.othersThan(leader)) {
            TimeUnit.MILLISECONDS.sleep(ONE_BY_ONE_MS);
            if (fromFollowers) {
                network.cutOneWay(follower, leader, Port.CLIENT);
            } else {
                network.cutOneWay(leader, follower, Port.CLIENT);
            }
        }
        stage.hold(step);
        stage.tell("all write again " + stage.awaitProgress().toMillis() + " ms later, still cut");
    }

    void delay(Step step, int node, Duration by) throws InterruptedException {
        stage.begin(
                step, "everything from and to node-" + node + " is " + by.toMillis() + " ms late");
        for (int other : cluster.othersThan(node)) {
            network.delay(node, other, by);
        }
        network.delay(node, FaultyNetwork.CLIENTS, by);
        stage.hold(step);
    }

    void reset(Step step, int node) {
        int count = cluster.resetConnections(node);
        stage.begin(step, count + " connections of node-" + node + " are reset");
    }
}

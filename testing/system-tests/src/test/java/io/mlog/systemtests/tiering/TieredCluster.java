package io.mlog.systemtests.tiering;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.Node;

/** Three brokers that share a store in a directory, by their broker IDs 1 to 3. */
public final class TieredCluster implements AutoCloseable {
    static final List<Integer> ALL = List.of(1, 2, 3);

    final StoreDirectory store;
    public final Admin admin;
    private final ClusterProcesses processes;
    private final Map<Integer, BrokerProcess> byId = new HashMap<>();

    private TieredCluster(StoreDirectory store, ClusterProcesses processes) {
        this.store = store;
        this.processes = processes;
        this.admin = KafkaClients.admin(processes.addresses());
    }

    public static TieredCluster start(Path directory) throws Exception {
        return start(directory, ClusterProcesses.in(directory, ALL.size()).inJvm());
    }

    static TieredCluster startProcesses(Path directory) throws Exception {
        return start(directory, ClusterProcesses.in(directory, ALL.size()));
    }

    private static TieredCluster start(Path directory, ClusterProcesses brokers) throws Exception {
        TieredCluster cluster = new TieredCluster(StoreDirectory.in(directory), brokers);
        try {
            cluster.start();
        } catch (Exception | AssertionError failure) {
            cluster.close();
            throw failure;
        }
        return cluster;
    }

    private void start() throws Exception {
        for (int node : ALL) {
            processes
                    .node(node)
                    .flag(store.flags())
                    .flag(
                            "--balance",
                            "off",
                            "--election-wait-ms",
                            "1000",
                            "--compaction-check-interval-ms",
                            "200");
        }
        processes.start();
        for (Node broker : admin.describeCluster().nodes().get()) {
            ALL.stream()
                    .map(processes::node)
                    .filter(each -> each.rpcPort() == broker.port())
                    .forEach(each -> byId.put(broker.id(), each));
        }
    }

    BrokerProcess broker(int id) {
        return Objects.requireNonNull(byId.get(id));
    }

    /** Restarts a broker as a process, which can be killed. Its later starts are in the JVM. */
    BrokerProcess process(int id) throws Exception {
        BrokerProcess broker = broker(id).asProcess().inJvm();
        processes.awaitConverged();
        return broker;
    }

    public String addresses() {
        return processes.addresses();
    }

    /** Kills a {@link #process}, and starts it again with an empty disk. */
    void wipe(int id) throws Exception {
        broker(id).kill9();
        Folders.delete(broker(id).dataDir());
        broker(id).start();
        processes.awaitConverged();
    }

    /** Returns when exactly these replicas are in sync, and one of them leads. */
    public void reassign(TieredTopic topic, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(
                                topic.partition(),
                                Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        topic.await(
                "its replicas are " + replicas,
                () -> {
                    var partition = topic.describe();
                    return partition.replicas().stream().map(Node::id).toList().equals(replicas)
                            && partition.isr().size() == replicas.size()
                            && replicas.contains(partition.leader().id());
                });
        // Until it has applied the change, the previous leader still returns its own offsets.
        ClusterView view = new ClusterView(processes);
        for (int node : ALL) {
            BrokerProcess broker = processes.node(node);
            if (broker.isRunning()
                    && replicas.stream().map(this::broker).noneMatch(broker::equals)) {
                topic.await(
                        "node-" + node + " has no replica",
                        () -> view.copy(node, topic.name(), 0).isEmpty());
            }
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        processes.close();
    }
}

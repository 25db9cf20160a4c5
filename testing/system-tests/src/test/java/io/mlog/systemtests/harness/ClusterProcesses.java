package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;

/** A cluster whose brokers are each a {@link BrokerProcess}. */
public final class ClusterProcesses extends TestCluster {
    private ClusterProcesses(List<Path> dataDirs, IntFunction<String> host) throws IOException {
        super(dataDirs, _ -> true, host, node -> "rack-" + node);
    }

    /** So many brokers with their data in this folder; not started. */
    public static ClusterProcesses in(Path folder, int count) throws IOException {
        return in(dataDirs(folder, count), _ -> "127.0.0.1");
    }

    /**
     * One broker for each data directory, known to everybody else by a host of its own, where its
     * ports are, too.
     */
    public static ClusterProcesses in(List<Path> dataDirs, IntFunction<String> host)
            throws IOException {
        return new ClusterProcesses(dataDirs, host);
    }

    @Override
    public BrokerProcess node(int number) {
        return process(number);
    }

    /** Lets every later start of every node run {@link BrokerProcess#inJvm in the JVM}. */
    public ClusterProcesses inJvm() {
        nodes().forEach(node -> node(node).inJvm());
        return this;
    }

    /** Restarts the nodes that run in the JVM as processes, and waits for the cluster. */
    public void asProcesses() throws Exception {
        for (int node : nodes()) {
            node(node).asProcess();
        }
        awaitConverged();
    }

    /** Kills all nodes. */
    public void kill9() {
        nodes().forEach(node -> node(node).kill9());
    }

    /**
     * Restarts the node with some role, such as the leader of a partition, as a process, and
     * returns its number. If the role does not come back to that node, its new holder is restarted
     * too.
     */
    public int asProcess(Callable<Integer> holder) throws Exception {
        int node = holder.call();
        while (node(node).pid().isEmpty()) {
            node(node).asProcess();
            awaitConverged();
            try (Admin admin = KafkaClients.admin(addresses())) {
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            }
            awaitConverged();
            node = holder.call();
        }
        return node;
    }
}

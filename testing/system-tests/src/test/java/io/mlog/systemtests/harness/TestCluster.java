package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Several {@link TestBroker brokers} as one cluster, which node 1 bootstraps. Nodes count from 1,
 * and each has its own rack. A test selects the nodes that it kills or pauses as processes, or uses
 * {@link ClusterProcesses} if that can be any node.
 *
 * <p>After a fault or an administrative change, call {@link #awaitConverged()} before you read from
 * a broker.
 */
public sealed class TestCluster implements AutoCloseable permits ClusterProcesses {
    private final List<TestBroker> brokers = new CopyOnWriteArrayList<>();
    private final IntPredicate isProcess;
    private final IntFunction<String> host;
    private final IntFunction<String> rack;

    /** What is done with each of several brokers. */
    private interface Step {
        void run(TestBroker broker) throws Exception;
    }

    /** A cluster with its data in this directory; not started. */
    public static TestCluster in(Path directory, int count) throws IOException {
        return in(directory, count, _ -> false);
    }

    /** The same, in which the selected nodes are each a {@link #process}. */
    public static TestCluster in(Path directory, int count, IntPredicate isProcess)
            throws IOException {
        return in(directory, count, isProcess, node -> "rack-" + node);
    }

    /** The same, with the nodes in these racks. */
    public static TestCluster in(
            Path directory, int count, IntPredicate isProcess, IntFunction<String> rack)
            throws IOException {
        return new TestCluster(dataDirs(directory, count), isProcess, _ -> "127.0.0.1", rack);
    }

    static List<Path> dataDirs(Path directory, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(node -> directory.resolve("node" + node))
                .toList();
    }

    TestCluster(
            List<Path> dataDirs,
            IntPredicate isProcess,
            IntFunction<String> host,
            IntFunction<String> rack)
            throws IOException {
        this.isProcess = isProcess;
        this.host = host;
        this.rack = rack;
        extend(dataDirs);
    }

    /** Adds brokers, and makes all brokers peers from their next start on. Starts none. */
    public final void extend(List<Path> dataDirs) throws IOException {
        int former = size();
        for (Path dataDir : dataDirs) {
            add(dataDir);
        }
        for (int node : nodes()) {
            TestBroker broker = node(node);
            if (node > former) {
                broker.flag("--node-id", "node-" + node, "--rack", rack.apply(node));
                broker.flag("--advertise-addr", host.apply(node));
                broker.flag("--advertise-client-addr", host.apply(node) + ":" + broker.rpcPort());
            }
            for (int other : nodes()) {
                if (other != node && Math.max(node, other) > former) {
                    broker.flag("--peer", host.apply(other) + ":" + node(other).gossipPort());
                }
            }
        }
    }

    private TestBroker add(Path dataDir) throws IOException {
        brokers.add(
                isProcess.test(size() + 1) ? BrokerProcess.in(dataDir) : TestBroker.in(dataDir));
        return brokers.getLast();
    }

    /** Bootstraps the cluster, and waits until it has converged. */
    public void start() throws Exception {
        together(
                nodes(),
                broker ->
                        broker.start(
                                broker == node(1) ? new String[] {"--bootstrap"} : new String[0]));
        awaitConverged();
    }

    /** Starts all brokers again, and waits until the cluster has converged. */
    public void startAgain() throws Exception {
        startAgain(nodes());
        awaitConverged();
    }

    /** Starts some brokers at the same time, and waits only until those are ready. */
    public void startAgain(List<Integer> nodes) throws Exception {
        together(nodes, TestBroker::start);
    }

    /** Starts one more broker, which joins through the first two, and waits until it is ready. */
    public TestBroker join(Path directory) throws Exception {
        int number = size() + 1;
        TestBroker broker =
                add(directory.resolve("node" + number))
                        .flag("--node-id", "node-" + number, "--rack", "rack-" + number)
                        .flag("--peer", node(1).gossipAddress())
                        .flag("--peer", node(2).gossipAddress());
        broker.start();
        return broker;
    }

    /** Passes the {@link Barrier} with the brokers that are neither stopped nor paused. */
    public void awaitConverged() {
        new Barrier(this, true).await();
    }

    /** The same for a test that keeps a replica out of its ISR. */
    public void awaitConvergedExceptIsrs() {
        new Barrier(this, false).await();
    }

    /** What the brokers report about the cluster. */
    public ClusterView view() {
        return new ClusterView(this);
    }

    /** What a node reports about the cluster, as JSON. */
    public String describe(int node) throws Exception {
        return JsonRpc.call(node(node).rpcPort(), "{\"id\":1,\"type\":\"DescribeCluster\"}");
    }

    /** What a node reports about a topic, as JSON. */
    public String describeTopic(int node, String topic) throws Exception {
        return JsonRpc.call(
                node(node).rpcPort(),
                "{\"id\":1,\"type\":\"DescribeTopic\",\"topic\":\"" + topic + "\"}");
    }

    /** The leader of partition 0, as {@code node} reports it. */
    public int leader(int node, String topic) throws Exception {
        // An AssertionError would end a wait for the next leader.
        return view().leader(node, topic, 0)
                .orElseThrow(() -> new IllegalStateException(topic + " has no leader"));
    }

    public TestBroker node(int number) {
        return brokers.get(number - 1);
    }

    /** A node that the test has selected as a process, so that it can be killed or paused. */
    public BrokerProcess process(int number) {
        if (!isProcess.test(number)) {
            throw new IllegalArgumentException("select node-" + number + " as a process first");
        }
        return (BrokerProcess) brokers.get(number - 1);
    }

    /** The numbers of all brokers, including stopped ones. */
    public List<Integer> nodes() {
        return IntStream.rangeClosed(1, size()).boxed().toList();
    }

    public int size() {
        return brokers.size();
    }

    /** All client addresses, separated by commas. */
    public String addresses() {
        return brokers.stream().map(TestBroker::address).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        together(nodes(), TestBroker::close);
    }

    private void together(List<Integer> nodes, Step step) {
        List<CompletableFuture<?>> steps = new ArrayList<>();
        for (int node : nodes) {
            Runnable task =
                    () -> {
                        try {
                            step.run(node(node));
                        } catch (Exception | AssertionError e) {
                            throw new AssertionError(
                                    "node-" + node + " logged:\n" + node(node).output(), e);
                        }
                    };
            steps.add(CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start));
        }
        CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new)).join();
    }
}

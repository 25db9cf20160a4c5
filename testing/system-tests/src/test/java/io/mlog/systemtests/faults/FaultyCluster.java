package io.mlog.systemtests.faults;

import io.mlog.systemtests.faults.FaultyNetwork.Port;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Real brokers that reach each other, and are reached by clients, through a {@link FaultyNetwork}:
 * node N is told to advertise 127.0.1.N, where the network listens, and itself listens on
 * 127.0.0.1. Tests look at a node there, past the network. One thread.
 */
public final class FaultyCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Long enough for a refusal, and not for a cluster to miss the node for long. */
    private static final Duration VAIN_START_LIMIT = Duration.ofSeconds(20);

    private static final String OWN_HOST = "127.0.0.1";

    /** Bytes that nobody writes take no room. */
    private static final long DISK_BYTES = 16L << 30;

    private final List<NodeDisk> disks;
    private final ClusterProcesses processes;
    private final FaultyNetwork network;
    private Optional<Logins> logins = Optional.empty();

    private FaultyCluster(List<NodeDisk> disks, ClusterProcesses processes) {
        this.disks = disks;
        this.processes = processes;
        this.network =
                new FaultyNetwork(
                        Math.max(disks.size(), processes.size()), new SocketOwners(this::pids));
        nodes().forEach(this::connect);
    }

    private void connect(int node) {
        BrokerProcess broker = node(node);
        door(node, Port.GOSSIP, broker.gossipPort());
        door(node, Port.RAFT, broker.raftPort());
        door(node, Port.CLIENT, broker.rpcPort());
        if (!disks.isEmpty() && disk(node) instanceof SmallFolder) {
            broker.disk(SmallFolder.KIND);
        }
    }

    /** So many brokers with their data in this folder; not started. */
    public static FaultyCluster in(Path folder, int count) throws IOException {
        return of(nodes(count).mapToObj(node -> folder.resolve("node" + node)).toList(), List.of());
    }

    /**
     * The same, each with a {@link #disk} of its own below its data: a {@link FaultyDisk} where the
     * machine can have them.
     */
    public static FaultyCluster onDisks(Path folder, int count) throws Exception {
        return onDisks(folder, count, count);
    }

    /** The same, with further disks, so that the cluster can {@link #grow} to the largest size. */
    public static FaultyCluster onDisks(Path folder, int count, int largest) throws Exception {
        boolean mounted = FaultyDisk.whyNot().isEmpty();
        List<NodeDisk> disks = new ArrayList<>();
        try {
            for (int node = 1; node <= largest; node++) {
                disks.add(
                        mounted
                                ? FaultyDisk.mount(folder.resolve("disk" + node), DISK_BYTES)
                                : new SmallFolder(folder.resolve("node" + node)));
            }
            return of(disks.stream().limit(count).map(NodeDisk::dataDir).toList(), disks);
        } catch (Exception | AssertionError e) {
            closeAll(disks);
            throw e;
        }
    }

    private static FaultyCluster of(List<Path> dataDirs, List<NodeDisk> disks) throws IOException {
        return new FaultyCluster(disks, ClusterProcesses.in(dataDirs, FaultyCluster::knownHost));
    }

    private static String knownHost(int node) {
        return "127.0.1." + node;
    }

    private void door(int node, Port port, int number) {
        network.door(
                node,
                port,
                new InetSocketAddress(knownHost(node), number),
                new InetSocketAddress(OWN_HOST, number));
    }

    private Map<Integer, Long> pids() {
        Map<Integer, Long> pids = new HashMap<>();
        for (int node : nodes()) {
            processes.node(node).pid().ifPresent(pid -> pids.put(node, pid));
        }
        return pids;
    }

    /** The numbers of all nodes, from 1. */
    public List<Integer> nodes() {
        return processes.nodes();
    }

    private static IntStream nodes(int count) {
        return IntStream.rangeClosed(1, count);
    }

    /** All but one. */
    public List<Integer> othersThan(int node) {
        return nodes().stream().filter(other -> other != node).toList();
    }

    /** Before the start: the cluster key, TLS, logins and ACLs, with their files in this folder. */
    public void secure(Path folder) throws Exception {
        String hosts =
                nodes().stream().map(FaultyCluster::knownHost).collect(Collectors.joining(","));
        logins = Optional.of(Logins.securing(folder, processes, "--names", hosts));
    }

    /** Empty unless it was made {@link #secure}. */
    public Optional<SecureFiles> secureFiles() {
        return logins.map(Logins::files);
    }

    /** Runs a command of mlog against the cluster, as its administrator. */
    public Ran mlog(Duration limit, String... words) throws IOException, InterruptedException {
        Launch mlog = Launch.bin("mlog", words).with("--addrs", addresses());
        return Commands.runInProcess(
                limit,
                adminConfig().map(file -> mlog.with("--client-config=" + file)).orElse(mlog));
    }

    /** The administrator's client file, if the cluster is secure. */
    public Optional<Path> adminConfig() {
        return secureFiles().map(files -> files.client(SecureFiles.ADMIN).resolve("client.conf"));
    }

    /** Starts all of them and waits until they serve and vote. */
    public void start() throws Exception {
        for (int node : nodes()) {
            network.open(node);
        }
        processes.start();
        if (logins.isPresent()) {
            logins.get().admit();
        }
    }

    /** Adds a broker for each unused disk, and returns their numbers. Starts none. */
    public List<Integer> grow() throws IOException {
        int former = processes.size();
        processes.extend(disks.stream().skip(former).map(NodeDisk::dataDir).toList());
        List<Integer> added = nodes().subList(former, processes.size());
        added.forEach(this::connect);
        return added;
    }

    /** Kills a node as {@code kill -9} does. */
    public void kill9(int node) throws IOException {
        node(node).kill9();
        network.shut(node);
    }

    /** Kills nodes at the same moment, so that none has time to notice the death of another. */
    public void kill9(List<Integer> nodes) throws IOException {
        nodes.forEach(node -> node(node).process().kill());
        for (int node : nodes) {
            kill9(node);
        }
    }

    /** Ends a node with SIGTERM. */
    public void stop(int node) throws IOException, InterruptedException {
        int exit = node(node).stop();
        network.shut(node);
        if (exit != 0) {
            throw new AssertionError(
                    "node-%d ended with %d: %s"
                            .formatted(node, exit, node(node).process().output()));
        }
    }

    /** Starts nodes that are dead, all at the same time, and waits until they serve. */
    public void startAgain(List<Integer> nodes) throws Exception {
        for (int node : nodes) {
            network.open(node);
        }
        processes.startAgain(nodes);
    }

    /** Starts a dead node with further flags; returns the time until it was ready. */
    public Duration startWith(int node, String... flags) throws Exception {
        network.open(node);
        return node(node).start(node(node).launch().with(flags), LIMIT.multipliedBy(2));
    }

    /** Stops a node's threads; its connections stay, and nothing answers on them. */
    public void pause(int node) throws IOException, InterruptedException {
        node(node).pause();
    }

    /** Lets it go on. */
    public void resume(int node) throws IOException, InterruptedException {
        node(node).resume();
    }

    /** Resets all connections of a node, those of clients too, and returns how many. */
    public int resetConnections(int node) {
        int connections = network.reset(node, FaultyNetwork.CLIENTS);
        for (int other : othersThan(node)) {
            connections += network.reset(node, other);
        }
        return connections;
    }

    /** Deletes everything a dead node has on disk. */
    public void wipe(int node) throws IOException {
        Folders.delete(node(node).dataDir());
    }

    /**
     * Starts a dead node with data that is not its own present one, and kills it again.
     *
     * @return how it refused: it ended with an exit code, or was not ready after a while; empty
     *     when it served
     */
    public Optional<String> refusal(int node, Path data) throws Exception {
        BrokerProcess broker = node(node);
        network.open(node);
        try {
            broker.start(broker.launchOn(data), VAIN_START_LIMIT);
            kill9(node);
            return Optional.empty();
        } catch (AssertionError e) {
            boolean ended = !broker.process().isAlive();
            kill9(node);
            if (ended && broker.process().awaitExit(LIMIT) == 0) {
                throw e;
            }
            return Optional.of(
                    (ended ? "it ended: " : "it was not ready: ")
                            + broker.process().err().lastLine());
        }
    }

    public BrokerProcess node(int number) {
        return processes.node(number);
    }

    /** What is below a node's data, in a cluster that was made {@link #onDisks}. */
    public NodeDisk disk(int node) {
        return disks.get(node - 1);
    }

    public FaultyNetwork network() {
        return network;
    }

    /** What the nodes say of the cluster. */
    public ClusterView view() {
        return new ClusterView(processes);
    }

    /** Waits until the running nodes have converged. The network between them must be healed. */
    public void awaitConverged() {
        processes.awaitConverged();
    }

    /** Keeps what the brokers log, in a file for each in this folder. */
    public void logTo(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (int node : nodes()) {
            node(node).logTo(folder.resolve("node-" + node + ".log"));
        }
    }

    /** The processes themselves. */
    public ClusterProcesses processes() {
        return processes;
    }

    /** Where clients begin, separated by commas; the brokers then tell them of the network. */
    public String addresses() {
        return processes.addresses();
    }

    /** The disks go last: nobody can be killed while a disk keeps him waiting. */
    @Override
    public void close() throws IOException {
        try {
            for (NodeDisk disk : disks) {
                disk.heal();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            logins.ifPresent(Logins::close);
            processes.close();
            network.close();
            closeAll(disks);
        }
    }

    private static void closeAll(List<NodeDisk> disks) throws IOException {
        for (NodeDisk disk : disks) {
            disk.close();
        }
    }
}

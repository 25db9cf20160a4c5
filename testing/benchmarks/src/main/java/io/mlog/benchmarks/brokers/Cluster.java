package io.mlog.benchmarks.brokers;

import io.mlog.benchmarks.brokers.Candidate.Node;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The brokers of one product, one or several, each a process that may be killed and started again.
 */
public final class Cluster implements AutoCloseable {
    /** Describing thousands of partitions more often would be a load of its own. */
    public static final Duration DESCRIBE_POLL = Duration.ofMillis(500);

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String LOG = "broker.log";
    private static final int PRINTED_LOG_LINES = 20;

    /** Omits the warning about a temporary data directory, which the benchmark itself causes. */
    private static final Pattern WARNING = Pattern.compile(" (WARN|ERROR) (?!.*--data-dir)");

    private final Candidate candidate;
    private final Path directory;
    private final List<Node> nodes = new ArrayList<>();
    private final List<List<String>> commands = new ArrayList<>();
    private final List<BrokerProcess> processes = new ArrayList<>();
    private final Admin admin;
    private final Extras extras;
    private final double startSeconds;
    private final double startCpuSeconds;
    private final double formationSeconds;

    /** Something that is asked until it is so; a failed question counts as "not yet". */
    public interface Question {
        boolean isSo() throws Exception;
    }

    /** Starts brokers on an empty directory and waits until they answer and are a cluster. */
    public Cluster(Candidate candidate, int size, Path directory)
            throws IOException, InterruptedException {
        this(candidate, size, directory, Extras.NONE);
    }

    /** The same with further settings. */
    public Cluster(Candidate candidate, int size, Path directory, Extras extras)
            throws IOException, InterruptedException {
        this.candidate = candidate;
        this.extras = extras;
        this.directory = directory;
        List<Integer> ports = freePorts(3 * size);
        for (int id = 1; id <= size; id++) {
            int first = 3 * (id - 1);
            nodes.add(
                    new Node(
                            id,
                            Files.createDirectory(directory.resolve("node" + id)),
                            ports.get(first),
                            ports.get(first + 1),
                            ports.get(first + 2)));
        }
        for (Node node : nodes) {
            commands.add(extras.addedTo(candidate.prepare(node, nodes), candidate.kind()));
        }
        flushDisk();
        long beganNanos = System.nanoTime();
        try {
            this.startSeconds = startAll();
            this.startCpuSeconds = cpuSeconds();
            this.admin = Admin.create(Map.<String, Object>of("bootstrap.servers", addresses()));
        } catch (IOException | InterruptedException | RuntimeException e) {
            processes.forEach(BrokerProcess::kill);
            throw new IOException(candidate.name() + " did not start", e);
        }
        awaitAllNodes();
        this.formationSeconds = (System.nanoTime() - beganNanos) / 1e9;
    }

    private double startAll() throws IOException, InterruptedException {
        long begun = System.nanoTime();
        for (Node node : nodes) {
            processes.add(begin(node));
        }
        for (Node node : nodes) {
            processes.get(node.id() - 1).awaitAnswer(node.clientPort());
        }
        return (System.nanoTime() - begun) / 1e9;
    }

    private BrokerProcess begin(Node node) throws IOException {
        return BrokerProcess.start(
                commands.get(node.id() - 1), extras.environment(), node.directory().resolve(LOG));
    }

    private void awaitAllNodes() throws InterruptedException {
        try {
            await(
                    "all brokers are there",
                    () -> admin.describeCluster().nodes().get().size() == nodes.size());
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** What clients are given to find it. */
    public String addresses() {
        return nodes.stream().map(Node::address).collect(Collectors.joining(","));
    }

    /** How the clients that bring a load connect. */
    public Map<String, String> loadSettings() {
        return candidate.loadSettings(nodes);
    }

    /** A new producer with these settings, as name=value and separated by spaces. */
    public KafkaProducer<byte[], byte[]> producer(String settings) {
        Map<String, Object> all = clientSettings(settings.split(" "));
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** A new consumer with these settings, which fails instead of resetting its offset. */
    public KafkaConsumer<byte[], byte[]> consumer(String... settings) {
        Map<String, Object> all = clientSettings(settings);
        all.put("auto.offset.reset", "none");
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Map<String, Object> clientSettings(String... settings) {
        Map<String, Object> all = new HashMap<>(loadSettings());
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            all.put(parts[0], parts[1]);
        }
        return all;
    }

    public Candidate candidate() {
        return candidate;
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    public Admin admin() {
        return admin;
    }

    /** Where its data is; other files of the same run may go there, too. */
    public Path directory() {
        return directory;
    }

    /** From the start of the processes until each has answered once. */
    public double startSeconds() {
        return startSeconds;
    }

    /** The CPU time that the brokers used during {@link #startSeconds}. */
    public double startCpuSeconds() {
        return startCpuSeconds;
    }

    /** From the start of the processes until each has responded and the cluster lists all. */
    public double formationSeconds() {
        return formationSeconds;
    }

    /** Prints and counts the warnings and errors in the brokers' logs. */
    public long warnings() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Node node : nodes) {
            lines.addAll(Files.readAllLines(node.directory().resolve(LOG)));
        }
        lines.removeIf(WARNING.asPredicate().negate());
        lines.stream().limit(PRINTED_LOG_LINES).forEach(System.err::println);
        return lines.size();
    }

    /** Prints the end of each broker's log under a directory. */
    public static void printLogs(Path directory) throws IOException {
        try (Stream<Path> logs = Files.find(directory, 3, (file, _) -> file.endsWith(LOG))) {
            for (Path log : logs.sorted().toList()) {
                List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
                System.err.println("The end of " + directory.relativize(log) + ":");
                lines.stream()
                        .skip(Math.max(0, lines.size() - PRINTED_LOG_LINES))
                        .forEach(System.err::println);
            }
        }
    }

    /** Writes the file system's dirty pages, which would otherwise disturb the next measurement. */
    public void flushDisk() throws IOException, InterruptedException {
        new ProcessBuilder("sync", "-f", directory.toString()).inheritIO().start().waitFor();
    }

    /** User and system time of all brokers since their start, in seconds. */
    public double cpuSeconds() throws IOException {
        double sum = 0;
        for (BrokerProcess process : processes) {
            sum += process.cpuSeconds();
        }
        return sum;
    }

    /** Resident memory of all brokers, in MiB. */
    public long rssMiB() throws IOException {
        long sum = 0;
        for (BrokerProcess process : processes) {
            sum += process.rssMiB();
        }
        return sum;
    }

    /**
     * Creates a topic with a replica on every broker and waits until all are in sync. With several
     * brokers two must have a record.
     */
    public void createTopic(String name, int partitions) throws InterruptedException {
        createTopic(name, partitions, Map.of());
    }

    /** The same with topic configs. */
    public void createTopic(String name, int partitions, Map<String, String> configs)
            throws InterruptedException {
        requestTopic(name, partitions, configs);
        awaitInSync(name);
        awaitServed(name, partitions);
    }

    /** Creates the topic without waiting for its replicas. */
    public void requestTopic(String name, int partitions, Map<String, String> configs)
            throws InterruptedException {
        Map<String, String> all = new HashMap<>(configs);
        if (nodes.size() > 1) {
            all.put("min.insync.replicas", "2");
        }
        NewTopic topic = new NewTopic(name, partitions, (short) nodes.size()).configs(all);
        await("topic " + name + " is created", () -> isCreated(topic));
    }

    /**
     * Kafka describes a partition before its leader takes records. An idempotent producer that
     * comes too early may never get its first batch in.
     */
    private void awaitServed(String topic, int partitions) throws InterruptedException {
        await(
                "the leaders of " + topic + " answer",
                () -> admin.listOffsets(ends(topic, partitions)).all().get().size() == partitions);
    }

    private static Map<TopicPartition, OffsetSpec> ends(String topic, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest()));
    }

    private boolean isCreated(NewTopic topic) throws InterruptedException, ExecutionException {
        try {
            admin.createTopics(List.of(topic)).all().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e; // asked again
            }
        }
        return true;
    }

    public boolean hasTopic(String name) throws InterruptedException {
        try {
            return admin.listTopics().names().get().contains(name);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the topics could not be listed", e.getCause());
        }
    }

    /** Waits until all replicas of the topic are in sync. */
    public void awaitInSync(String topic) throws InterruptedException {
        await(
                "all replicas of " + topic + " are in sync",
                DESCRIBE_POLL,
                () ->
                        partitions(topic).stream()
                                .allMatch(each ->
                                        each.leader() != null
                                                && each.isr().size() == nodes.size()));
    }

    /** The sum of the topic's end offsets. */
    public long records(String topic) throws InterruptedException, ExecutionException {
        return admin
                .listOffsets(ends(topic, partitions(topic).size()))
                .all()
                .get()
                .values()
                .stream()
                .mapToLong(end -> end.offset())
                .sum();
    }

    /** The partitions of the topic as the brokers describe them. */
    public List<TopicPartitionInfo> partitions(String topic)
            throws InterruptedException, ExecutionException {
        return admin.describeTopics(Set.of(topic)).topicNameValues().values().stream()
                .findFirst()
                .orElseThrow()
                .get()
                .partitions();
    }

    /** Kills the node as {@code kill -9} does. */
    public void kill(int id) {
        processes.get(id - 1).kill();
    }

    /** Shuts the node down cleanly. */
    public void stop(int id) throws IOException, InterruptedException {
        processes.get(id - 1).stop();
    }

    /** Suspends the node, like a machine that fails silently. */
    public void freeze(int id) throws IOException, InterruptedException {
        processes.get(id - 1).freeze();
    }

    /** Starts it again and waits until it has joined and the topic is in sync. */
    public void startAgain(int id, String topic) throws IOException, InterruptedException {
        secondsToAnswerAgain(id);
        awaitAllNodes();
        awaitInSync(topic);
    }

    /**
     * Starts a killed node again; answers the seconds from the start of its process to its first
     * answer.
     */
    public double secondsToAnswerAgain(int id) throws IOException, InterruptedException {
        Node node = nodes.get(id - 1);
        long begun = System.nanoTime();
        processes.set(id - 1, begin(node));
        processes.get(id - 1).awaitAnswer(node.clientPort());
        return (System.nanoTime() - begun) / 1e9;
    }

    /** Asks until it is so, or fails when it takes too long. */
    public void await(String what, Question question) throws InterruptedException {
        await(what, POLL, question);
    }

    /** The same with this pause between the attempts. */
    public void await(String what, Duration pause, Question question) throws InterruptedException {
        long end = System.nanoTime() + LIMIT_NANOS;
        Exception last = null;
        while (System.nanoTime() < end) {
            try {
                if (question.isSo()) {
                    return;
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                last = e;
            }
            Thread.sleep(pause);
        }
        throw new IllegalStateException(candidate.name() + ": waited in vain until " + what, last);
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                held.add(new ServerSocket(0));
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    /** Kills the brokers, because their data is not used again. */
    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
        processes.forEach(BrokerProcess::kill);
    }
}

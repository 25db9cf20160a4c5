package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Compares the share groups of one mlog broker and one Apache Kafka broker. Both brokers keep
 * running, so that they stay warm, and new groups drain the same topic from each in turn.
 *
 * <p>Arguments: the checkout, the directory of Kafka's jars, and the options of {@code shares.sh}.
 */
public final class ShareComparison {
    private static final String KAFKA = "kafka";
    private static final String MLOG = "mlog";
    private static final String TOPIC = "queue";
    private static final int MOST = 999_999_999;
    private static final int PARTITIONS = 8;
    private static final int RECORD_BYTES = 100;
    private static final List<Integer> WORKERS = List.of(1, 16);
    private static final double LEAST_THROUGHPUT_RATIO = 1.0;
    private static final double MOST_CPU_RATIO = 0.7;

    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "--rounds", "5",
                    "--warm-up", "2",
                    "--seconds", "8",
                    "--records", "4000000",
                    "--brokers", KAFKA + "," + MLOG);

    /** The state topic must fit on one broker. The shorter heartbeat lets workers join sooner. */
    private static final List<String> KAFKA_SETTINGS =
            List.of(
                    "share.coordinator.state.topic.replication.factor=1",
                    "share.coordinator.state.topic.min.isr=1",
                    "group.share.min.heartbeat.interval.ms=1000",
                    "group.share.heartbeat.interval.ms=1000");

    private final int rounds;
    private final int warmUpRounds;
    private final Duration drainLimit;
    private final int records;
    private final Map<String, Cluster> brokers = new LinkedHashMap<>();
    private final Table table = new Table(KAFKA);

    private ShareComparison(NamedOptions options) {
        this.rounds = options.number("--rounds", 1, MOST);
        this.warmUpRounds = options.number("--warm-up", 0, MOST);
        this.drainLimit = Duration.ofSeconds(options.number("--seconds", 1, MOST));
        this.records = options.number("--records", 100_000, MOST);
    }

    /** Runs the comparison and prints the table. */
    public static void main(String[] arguments) throws Exception {
        ShareComparison comparison;
        List<Candidate> candidates = new ArrayList<>();
        try {
            NamedOptions options =
                    new NamedOptions(DEFAULTS, List.of(arguments).subList(2, arguments.length));
            comparison = new ShareComparison(options);
            for (String name : options.choices("--brokers", List.of(KAFKA, MLOG))) {
                candidates.add(candidate(name, Path.of(arguments[0]), Path.of(arguments[1])));
            }
        } catch (IllegalArgumentException e) {
            System.err.println("shares.sh: " + e.getMessage());
            System.exit(2);
            return;
        }
        comparison.run(candidates);
    }

    private static Candidate candidate(String name, Path checkout, Path kafkaJars) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return name.equals(KAFKA)
                ? new Candidate.Kafka(KAFKA, java, kafkaJars, KAFKA_SETTINGS)
                : new Candidate.Mlog(MLOG, checkout, "group");
    }

    private void run(List<Candidate> candidates) throws Exception {
        WorkFolder folder = WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir")));
        try {
            for (Candidate candidate : candidates) {
                Cluster broker = new Cluster(candidate, 1, folder.fresh());
                brokers.put(candidate.name(), broker);
                fill(broker);
            }
            for (int round = 1 - warmUpRounds; round <= rounds; round++) {
                runRound(round);
            }
        } finally {
            brokers.values().forEach(Cluster::close);
        }
        print(folder.fileSystem());
    }

    private void fill(Cluster broker) throws Exception {
        broker.createTopic(TOPIC, PARTITIONS);
        Map<String, Object> settings = new HashMap<>(broker.loadSettings());
        // Only full batches are sent, so that both brokers store the same batches.
        settings.put("linger.ms", 10_000);
        AtomicReference<Exception> failure = new AtomicReference<>();
        byte[] value = new byte[RECORD_BYTES];
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value),
                                (_, e) -> {
                                    if (e != null) {
                                        failure.set(e);
                                    }
                                });
            }
        }
        if (failure.get() != null) {
            throw new IllegalStateException("the topic could not be filled", failure.get());
        }
    }

    /** Rounds below 1 are the warm-up. The broker that goes first changes with each round. */
    private void runRound(int round) throws Exception {
        List<Map.Entry<String, Cluster>> order = List.copyOf(brokers.entrySet());
        for (int workers : WORKERS) {
            for (var broker : round % 2 == 0 ? order.reversed() : order) {
                String group = "round-%d-of-%d".formatted(round + warmUpRounds, workers);
                Measurement result =
                        new ShareDrain(broker.getValue(), TOPIC, records, group)
                                .measure(workers, drainLimit);
                System.err.printf(
                        Locale.ROOT,
                        "%s, %s, %s: %,.0f records/s, %.2f CPU s per million records%n",
                        round < 1 ? "warm-up" : "round " + round,
                        row(workers),
                        broker.getKey(),
                        result.value(),
                        result.cpuSeconds());
                if (round >= 1) {
                    table.add(row(workers), broker.getKey(), result);
                }
            }
        }
    }

    private void print(String fileSystem) {
        System.out.printf(
                Locale.ROOT,
                "%,d records of %d bytes in %d partitions on %s; medians of %d rounds.%n"
                        + "CPU is the broker's seconds per million records, and the rate is records/s.%n%n%s%n",
                records,
                RECORD_BYTES,
                PARTITIONS,
                fileSystem,
                rounds,
                table);
        if (brokers.size() > 1) {
            WORKERS.forEach(workers -> printTargets(row(workers)));
        }
    }

    private void printTargets(String row) {
        double throughput = table.ratio(row, MLOG, Measurement::value);
        double cpu = table.ratio(row, MLOG, Measurement::cpuSeconds);
        System.out.printf(
                Locale.ROOT,
                "%s: throughput %.2f of Kafka's (target at least %.1f: %s), CPU %.2f (target at most %.1f: %s)%n",
                row,
                throughput,
                LEAST_THROUGHPUT_RATIO,
                throughput >= LEAST_THROUGHPUT_RATIO ? "met" : "missed",
                cpu,
                MOST_CPU_RATIO,
                cpu <= MOST_CPU_RATIO ? "met" : "missed");
    }

    private static String row(int workers) {
        return workers == 1 ? "1 worker" : workers + " workers";
    }
}

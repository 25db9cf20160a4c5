package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * Compares builds of mlog that differ by a few percent, which is less than a shared machine drifts
 * within a minute. In each round their brokers start anew and stay up together, and each load is
 * cut into {@value #TURNS} turns that go to one after the other.
 *
 * <p>Arguments: rounds, brokers of each build, scale, rows with commas, the folder for the data,
 * then built checkouts.
 */
public final class CloseBuilds {
    private static final int TURNS = 20;

    /** Their latencies do not count; their CPU does. */
    private static final int WARMING_TURNS = 6;

    private final Table table;
    private final Map<String, Cluster> builds = new LinkedHashMap<>();

    private CloseBuilds(Table table) {
        this.table = table;
    }

    /** Measures and prints the table, also when something fails on the way. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int rounds = Integer.parseInt(arguments[0]);
        int brokers = Integer.parseInt(arguments[1]);
        double scale = Double.parseDouble(arguments[2]);
        List<Records> loads =
                Stream.of(Records.LARGE, Records.SINGLE, Records.STEADY)
                        .filter(load -> List.of(arguments[3].split(",")).contains(load.topic()))
                        .map(load -> load.scaled(scale))
                        .toList();
        WorkFolder folder = WorkFolder.in(Path.of(arguments[4]));
        List<String> checkouts = new ArrayList<>(List.of(arguments).subList(5, arguments.length));
        Table table = new Table(checkouts.getFirst());
        System.out.printf(
                "Rounds: %d; scale: %s; data on: %s%n%n", rounds, scale, folder.fileSystem());
        try {
            for (int round = 1; round <= rounds; round++) {
                System.err.printf(
                        "%tT round %d of %d%n", System.currentTimeMillis(), round, rounds);
                new CloseBuilds(table).round(checkouts, brokers, loads, folder);
                Collections.rotate(checkouts, 1);
            }
        } finally {
            System.out.print(table);
        }
    }

    private void round(List<String> checkouts, int brokers, List<Records> loads, WorkFolder folder)
            throws IOException, InterruptedException {
        try {
            for (String checkout : checkouts) {
                builds.put(
                        checkout,
                        new Cluster(
                                new Candidate.Mlog(checkout, Path.of(checkout), "group"),
                                brokers,
                                folder.fresh()));
            }
            for (Records load : loads) {
                measure(load);
            }
        } finally {
            for (Cluster cluster : builds.values()) {
                cluster.close();
                WorkFolder.delete(cluster.directory());
            }
        }
    }

    private void measure(Records load) throws IOException, InterruptedException {
        for (Cluster cluster : builds.values()) {
            cluster.createTopic(load.topic(), load.partitions());
        }
        Map<String, Turns> all = new LinkedHashMap<>();
        for (var build : builds.entrySet()) {
            all.put(build.getKey(), new Turns(build.getValue(), load));
        }
        for (int turn = 0; turn < TURNS; turn++) {
            for (Turns each : all.values()) {
                each.take(turn);
            }
        }
        for (var each : all.entrySet()) {
            table.add(load.topic(), each.getKey(), each.getValue().end());
        }
    }

    /**
     * One load on one build. Its CPU counts during the others' turns too, when it may still compile
     * or flush.
     */
    private static final class Turns {
        private final Cluster cluster;
        private final Records turn;
        private final KafkaProducer<byte[], byte[]> producer;
        private final double cpuBefore;
        private final IntStream.Builder latencies = IntStream.builder();
        private double seconds;

        Turns(Cluster cluster, Records load) throws IOException {

            this.cluster = cluster;
            this.turn = load.scaled(1.0 / TURNS);
            this.cpuBefore = cluster.cpuSeconds();
            this.producer = cluster.producer(load.settings());
        }

        void take(int number) {
            InTurnProducer writer = new InTurnProducer(turn.count(), turn.perSecond());
            seconds +=
                    writer.write(producer, turn.topic(), turn.partitions(), new byte[turn.bytes()]);
            if (number >= WARMING_TURNS) {
                writer.latenciesMicros().forEach(latencies);
            }
        }

        Measurement end() throws IOException {
            double cpu = cluster.cpuSeconds() - cpuBefore;
            producer.close();
            int[] sorted = latencies.build().sorted().toArray();
            return new Measurement(
                    cpu,
                    (double) turn.count() * TURNS / seconds,
                    InTurnProducer.percentileMs(sorted, 50),
                    InTurnProducer.percentileMs(sorted, 99));
        }
    }
}

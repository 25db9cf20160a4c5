package io.mlog.benchmarks.failover;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Kills the leader of what a client writes with {@code kill -9}, again and again, and measures the
 * time until a record that is sent after the kill is acknowledged: three brokers of mlog, three of
 * Apache Kafka, one product after the other. Every third kill hits the node that leads the
 * metadata, too.
 *
 * <p>Arguments: the checkout, the folder of Kafka's jars, the number of kills.
 */
public final class FailoverComparison {
    /** Brokers of a cluster, and partitions of the topic: each leads one. */
    static final int NODES = 3;

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TOPIC = "failover";

    private final int kills;
    private final List<Long> leaderMs = new ArrayList<>();
    private final List<Long> metadataMs = new ArrayList<>();

    private FailoverComparison(int kills) {
        this.kills = kills;
    }

    /** Runs both and prints the table. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path checkout = Path.of(arguments[0]);
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        int kills = Integer.parseInt(arguments[2]);
        WorkFolder folder = WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir")));
        StringBuilder table =
                new StringBuilder(
                        "| killed | broker | kills | median ms | worst ms |\n|---|---|---|---|---|\n");
        for (Candidate candidate :
                List.of(
                        new Candidate.Mlog("mlog", checkout, "group"),
                        new Candidate.Kafka("kafka", java, Path.of(arguments[1])))) {
            FailoverComparison comparison = new FailoverComparison(kills);
            comparison.measure(candidate, folder.fresh());
            line(table, "leader of the partition", candidate, comparison.leaderMs);
            line(table, "leader, also of the metadata", candidate, comparison.metadataMs);
        }
        System.out.print(table);
    }

    private void measure(Candidate candidate, Path directory)
            throws IOException, InterruptedException {
        try (Cluster cluster = new Cluster(candidate, NODES, directory)) {
            cluster.createTopic(TOPIC, NODES);
            Leaders leaders = new Leaders(candidate, cluster, TOPIC);
            try (Load load = new Load(cluster.addresses(), TOPIC)) {
                for (int kill = 0; kill < kills; kill++) {
                    load.awaitProgress(LIMIT);
                    killOne(kill, cluster, leaders, load);
                }
                System.err.println(candidate.name() + ": " + load);
            }
        }
    }

    private void killOne(int kill, Cluster cluster, Leaders leaders, Load load)
            throws IOException, InterruptedException {
        int metadataLeader = leaders.metadata();
        List<Integer> others =
                IntStream.rangeClosed(1, NODES).filter(id -> id != metadataLeader).boxed().toList();
        boolean metadata = kill % 3 == 0;
        int victim = metadata ? metadataLeader : others.get(kill % others.size());
        int partition = leaders.partitionOf(victim);
        long killedNanos = System.nanoTime();
        cluster.kill(victim);
        long ms = (load.nextAcknowledged(partition, LIMIT) - killedNanos) / 1_000_000;
        (metadata ? metadataMs : leaderMs).add(ms);
        System.err.printf(
                "kill %d: node %d%s: %d ms%n",
                kill + 1, victim, metadata ? ", leader of the metadata" : "", ms);
        cluster.startAgain(victim, TOPIC);
    }

    private static void line(
            StringBuilder table, String killed, Candidate candidate, List<Long> times) {
        List<Long> sorted = times.stream().sorted().toList();
        if (!sorted.isEmpty()) {
            table.append(
                    "| %s | %s | %d | %d | %d |%n"
                            .formatted(
                                    killed,
                                    candidate.name(),
                                    sorted.size(),
                                    sorted.get((sorted.size() - 1) / 2),
                                    sorted.getLast()));
        }
    }
}

package io.mlog.benchmarks.failover;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.PlainConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;

/** A partition's leader fails while a producer writes. Afterwards, the cluster lacks one broker. */
public final class Failover {
    private static final String TOPIC = "failover";
    private static final int PARTITIONS = 3;
    private static final int PER_SECOND = 500;
    private static final Duration POLL = Duration.ofMillis(20);

    /** Brokers that have just started must first hear from each other, at any scale. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private Failover() {}

    /** Kills a leader, starts it again, and kills the leader that is also the controller. */
    public static Map<Figure, Double> killed(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic(TOPIC, PARTITIONS);
        Leaders leaders = new Leaders(cluster, TOPIC);
        try (Load load = new Load(cluster, TOPIC, PARTITIONS, PER_SECOND)) {
            int first = leaders.notController();
            double seconds = kill(first, leaders, load);
            cluster.startAgain(first, TOPIC);
            return Map.of(
                    Figure.FAILOVER,
                    seconds,
                    Figure.CONTROLLER_FAILOVER,
                    kill(leaders.controller(), leaders, load));
        }
    }

    private static double kill(int victim, Leaders leaders, Load load) throws InterruptedException {
        int partition = settledPartitionOf(victim, leaders, load);
        long killedNanos = System.nanoTime();
        leaders.cluster().kill(victim);
        return (load.nextAcknowledged(partition) - killedNanos) / 1e9;
    }

    /** Suspends a leader's process, and waits until another broker names a new leader. */
    public static Map<Figure, Double> frozen(Trial trial, boolean controller) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic(TOPIC, PARTITIONS);
        Leaders leaders = new Leaders(cluster, TOPIC);
        int victim = controller ? leaders.controller() : leaders.notController();
        Candidate.Node survivor = cluster.nodes().get(victim % cluster.nodes().size());
        try (Load load = new Load(cluster, TOPIC, PARTITIONS, PER_SECOND);
                PlainConnection witness = new PlainConnection(survivor)) {
            int partition = settledPartitionOf(victim, leaders, load);
            int before = leaderId(witness, partition);
            cluster.freeze(victim);
            long frozenNanos = System.nanoTime();
            cluster.await(
                    "a new leader is elected",
                    POLL,
                    () -> {
                        int leader = leaderId(witness, partition);
                        return leader >= 0 && leader != before;
                    });
            return Map.of(Figure.ELECTION, Trial.secondsSince(frozenNanos));
        }
    }

    private static int settledPartitionOf(int victim, Leaders leaders, Load load)
            throws InterruptedException {
        Thread.sleep(SETTLING);
        int partition = leaders.partitionOf(victim);
        load.awaitProgress();
        return partition;
    }

    private static int leaderId(PlainConnection broker, int partition) throws IOException {
        broker.send(
                new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestTopic().setName(TOPIC))));
        return broker.receive(new MetadataResponseData()).topics().find(TOPIC).partitions().stream()
                .filter(each -> each.partitionIndex() == partition)
                .findFirst()
                .orElseThrow()
                .leaderId();
    }
}

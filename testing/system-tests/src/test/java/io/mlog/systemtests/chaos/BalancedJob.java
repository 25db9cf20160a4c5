package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.SteadyWriter;
import io.mlog.systemtests.history.History;
import io.mlog.systemtests.history.RecordId;
import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes numbered records to a tiered topic whose replicas the balancer moves. The topic has two
 * replicas, which leaves a broker to move to, so it rejects writes while a broker is down. One
 * thread.
 */
final class BalancedJob implements Job {
    /** Written to the main cluster. */
    static final String DIRECT = "moved";

    /** Written to the standby, and copied to the main cluster by a link. */
    static final String LINKED = "inbound";

    static final int PARTITIONS = 3;

    private static final Duration EVERY = Duration.ofMillis(Scale.of(700, 50));
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The balancer can move only the leaders of these topics. */
    private static final List<String> ON_ALL_BROKERS =
            List.of(CopyJob.OUTPUT, CompactedOutput.TOPIC, QueueJob.TOPIC);

    private final Clusters clusters;
    private final FaultyCluster source;
    private final String topic;
    private final List<History> histories;
    private final SteadyWriter writer;

    /** Starts to write to the topic in the source cluster. */
    BalancedJob(Clusters clusters, FaultyCluster source, String topic) {
        this.clusters = clusters;
        this.source = source;
        this.topic = topic;

        histories =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new History(topic + "-" + partition))
                        .toList();
        writer = new SteadyWriter(0, new KafkaSink(source.addresses(), topic), histories, EVERY);
    }

    /** Moves replicas and leaders off a broker, which pins the partitions. */
    static void unbalance(FaultyCluster cluster, int emptied) {
        String others = Stage.names(cluster.othersThan(emptied)).replace(" ", "");
        reassign(cluster, DIRECT, others);
        reassign(cluster, LINKED, others);
        for (String topic : ON_ALL_BROKERS) {
            reassign(cluster, topic, others + ",node-" + emptied);
        }
    }

    private static void reassign(FaultyCluster cluster, String topic, String nodes) {
        Clusters.retry(cluster, LIMIT, "topic", "reassign", topic, "--to", nodes, "--wait", "60");
    }

    /** Lets the balancer undo {@link #unbalance}. */
    static void unpin(FaultyCluster cluster) {
        Stream.concat(ON_ALL_BROKERS.stream(), Stream.of(DIRECT, LINKED))
                .forEach(topic ->
                        Clusters.retry(cluster, LIMIT, "topic", "reassign", topic, "--unpin"));
    }

    @Override
    public void check(Duration limit) {
        writer.awaitProgress(limit);
        histories.forEach(history -> assertThat(history.violations()).isEmpty());
    }

    @Override
    public List<Violation> judge(Duration limit) throws Exception {
        FaultyCluster cluster = clusters.main();
        check(limit);
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            Await.until(limit, "the balancer to spread " + topic, () -> isBalanced(admin));
        }
        long remote = Tiering.awaitRemoteOffsets(cluster, topic, PARTITIONS, limit);
        writer.finish();
        LinkJob.awaitCopy(source, cluster, List.of(topic), limit);
        List<Violation> violations = new ArrayList<>();
        try (var consumer =
                KafkaClients.consumer(cluster.addresses(), Map.of("fetch.max.wait.ms", 10))) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                List<RecordId> log = new ArrayList<>();
                KafkaClients.readToEnd(
                        consumer,
                        List.of(new TopicPartition(topic, partition)),
                        record -> log.add(RecordId.of(record.value())));
                violations.addAll(histories.get(partition).against(log));
            }
        }
        System.out.printf("chaos: read %,d offsets of %s from the remote store%n", remote, topic);
        return violations;
    }

    /** Only the balancer can restore this state after {@link #unbalance}. */
    private boolean isBalanced(Admin admin) throws Exception {
        var replicasByBroker =
                admin
                        .describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic)
                        .partitions()
                        .stream()
                        .flatMap(partition -> partition.replicas().stream())
                        .collect(Collectors.groupingBy(node -> node.id(), Collectors.counting()));
        return List.copyOf(replicasByBroker.values()).equals(List.of(2L, 2L, 2L));
    }

    @Override
    public String toString() {
        return "%s: %,d records acknowledged, %d moves by the balancer"
                .formatted(
                        topic,
                        writer.acknowledged(),
                        clusters.logged("the balancer is moving " + topic + "-"));
    }

    @Override
    public void close() {
        writer.close();
    }
}

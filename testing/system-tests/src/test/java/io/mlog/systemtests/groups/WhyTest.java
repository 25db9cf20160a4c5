package io.mlog.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mlog why} names the cause of a trouble that was planted. */
class WhyTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int NODES = 3;

    @TempDir private Path folder;
    private ClusterProcesses cluster;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = ClusterProcesses.in(folder, NODES);
        for (int node = 1; node <= NODES; node++) {
            // It leaves the replicas in sync when its broker counts as gone, and not before.
            cluster.node(node).flag("--isr-lag-time", "30000");
        }
        cluster.start();
    }

    @AfterEach
    void endCluster() {
        cluster.close();
    }

    @Test
    @Timeout(240)
    void thePlantedCausesAreNamed() throws Exception {
        create("copied", NODES);
        create("read", NODES);
        aMemberThatDoesNotPoll();
        aFollowerThatHoldsTheHighWatermarkBack();
        aTopicWhoseLeaderIsGone();
    }

    private void aMemberThatDoesNotPoll() throws Exception {
        write("read", 1, "all");
        try (KafkaConsumer<byte[], byte[]> lazy =
                KafkaClients.consumer(
                        cluster.addresses(),
                        Map.of(
                                "group.id", "billing",
                                "client.id", "lazy",
                                "group.protocol", "consumer",
                                "auto.offset.reset", "earliest"))) {
            lazy.subscribe(List.of("read"));
            Await.until(LIMIT, "a record", () -> !lazy.poll(Duration.ofMillis(100)).isEmpty());
            lazy.commitSync();
            write("read", 5, "all");
            awaitWhy(
                    List.of("group", "billing"),
                    "uses the consumer (KIP-848) protocol and is Stable",
                    "The total lag is 5 records.",
                    "lazy at ",
                    "although it is sending heartbeats. It is not polling",
                    " joined");
        }
        awaitWhy(
                List.of("group", "billing"),
                "The group has no members",
                "is not assigned to any member",
                " left");
    }

    private void aFollowerThatHoldsTheHighWatermarkBack() throws Exception {
        int leader = cluster.leader(1, "copied");
        int follower = leader % NODES + 1;
        TopicPartition partition = new TopicPartition("copied", 0);
        // The only replica of a partition is fenced after six seconds instead of two. On a busy
        // machine, even that is too short to start a command, or to close a producer.
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            int id =
                    admin.describeCluster().nodes().get().stream()
                            .filter(node -> node.port() == cluster.node(follower).rpcPort())
                            .findAny()
                            .orElseThrow()
                            .id();
            admin.createTopics(List.of(new NewTopic("single", Map.of(0, List.of(id))))).all().get();
        }
        try (KafkaProducer<byte[], byte[]> producer = producer("1");
                AdminClient admin = AdminClient.connect(cluster.node(leader).address())) {
            write(producer, "copied", 1);
            Await.until(
                    LIMIT,
                    "the first record to be committed",
                    () -> why(admin, partition).contains("committed and readable up to offset 1"));
            cluster.node(follower).pause();
            try {
                write(producer, "copied", 10);
                assertThat(why(admin, partition))
                        .contains(
                                "The leader of copied-0 is node-" + leader,
                                "10 records above it are not committed yet",
                                "node-"
                                        + follower
                                        + " is holding back the high watermark: it is in the ISR, but is 10 records behind");
                // The one that is asked first is the one that is stopped.
                awaitWhy(
                        cluster.node(follower).address() + "," + cluster.addresses(),
                        List.of("partition", "copied-0"),
                        "node-" + follower + " is not in sync: the broker is ",
                        "The log has 11 records, committed and readable up to offset 11");
            } finally {
                cluster.node(follower).resume();
            }
        }
        cluster.awaitConverged();
    }

    private static String why(AdminClient admin, TopicPartition partition) {
        return String.join("\n", new Inspector(admin).whyPartition(partition));
    }

    private void aTopicWhoseLeaderIsGone() throws Exception {
        create("alone", 1);
        int leader = cluster.leader(1, "alone");
        cluster.node(leader).kill9();
        awaitWhy(
                List.of("topic", "alone"),
                "1 partition has no leader",
                "alone-0 has no leader",
                "node-" + leader + " (failed)",
                "What to do: restart node-" + leader + " with");
        cluster.inJvm().startAgain(List.of(leader));
        awaitWhy(
                List.of("topic", "alone"),
                "every partition has a leader, all replicas are in sync");
    }

    /** Asks until the answer has all of that. */
    private void awaitWhy(List<String> about, String... parts) {
        awaitWhy(cluster.addresses(), about, parts);
    }

    private static void awaitWhy(String addresses, List<String> about, String... parts) {
        String[] said = {""};
        Launch why =
                Launch.bin("mlog", "why", "--addrs", addresses).with(about.toArray(String[]::new));
        Await.until(
                LIMIT,
                "why to say " + List.of(parts),
                () -> {
                    said[0] = Commands.run(LIMIT, why).ok().out();
                    for (String part : parts) {
                        if (!said[0].contains(part)) {
                            throw new IllegalStateException(
                                    "'" + part + "' is not in:\n" + said[0]);
                        }
                    }
                    return true;
                });
        assertThat(said[0]).contains(parts);
        System.out.printf("%s%n", said[0]);
    }

    private void create(String topic, int replicas) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas))).all().get();
        }
    }

    private void write(String topic, int count, String acks) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = producer(acks)) {
            write(producer, topic, count);
        }
    }

    private KafkaProducer<byte[], byte[]> producer(String acks) {
        return KafkaClients.producer(
                cluster.addresses(),
                Map.of("acks", acks, "enable.idempotence", acks.equals("all")));
    }

    private static void write(KafkaProducer<byte[], byte[]> producer, String topic, int count)
            throws Exception {
        for (int i = 0; i < count; i++) {
            producer.send(new ProducerRecord<>(topic, new byte[] {1})).get();
        }
    }
}

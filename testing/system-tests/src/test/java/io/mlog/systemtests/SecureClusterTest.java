package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaSink;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.MlogSink;
import io.mlog.systemtests.harness.ObservedTopic;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers with the cluster key, TLS, logins and ACLs, and the procedures of docs/operations/
 * under load.
 */
@Tag("scaled")
@Timeout(1200)
@LongTest
class SecureClusterTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration EVERY = Duration.ofMillis(Scale.of(400, 100));
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String TOPIC = "orders";
    private static final String NEW_KEY = "kG7sQ2mZ0xT4vB9nL1pR6wY8";

    @TempDir private Path folder;

    @Test
    void certificatesAndTheKeyAreReplacedWithoutALostAcknowledgement() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3);
                Logins logins = Logins.securing(folder.resolve("secure"), cluster)) {
            cluster.start();
            logins.admit();
            assertBrokersReplicateLargeRecordsAndEndTransactions(cluster, logins);
            SecureFiles files = logins.files();
            try (ObservedTopic topic = written(cluster, "rotation")) {
                files.renewServed();

                String old = files.clusterKey();
                for (String keys : List.of(old + "," + NEW_KEY, NEW_KEY + "," + old, NEW_KEY)) {
                    NODES.forEach(node -> cluster.node(node).environment("MLOG_CLUSTER_KEY", keys));
                    restartInTurn(cluster, topic);
                }
                judge(topic);
            }
            Ran withOldKey =
                    files.mlog("topic", "list", "--node-config", files.nodeConfig(1).toString());
            assertThat(withOldKey.err()).contains("invalid user name or password");
        }
    }

    @Test
    void anOpenClusterIsSecuredWhileItsClientsGoOn() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3)) {
            cluster.start();
            SecureFiles files = SecureFiles.secure(folder.resolve("secure"), cluster);
            try (ObservedTopic anonymous = written(cluster, "anonymous")) {
                demand(cluster, "optional", "trial");
                restartInTurn(cluster, anonymous);
                judge(anonymous);
            }
            assertThat(NODES)
                    .as("the trial names those who have not changed over")
                    .anyMatch(node -> cluster.node(node).output().contains("User:ANONYMOUS"));

            try (Logins logins = Logins.with(files)) {
                logins.admit();
                try (ObservedTopic loggedIn = written(cluster, TOPIC)) {
                    demand(cluster, "required", "on");
                    restartInTurn(cluster, loggedIn);
                    judge(loggedIn);
                }
            }

            assertThat(
                            Commands.run(
                                            LIMIT,
                                            Launch.bin(
                                                    "topic",
                                                    "list",
                                                    "--addrs",
                                                    cluster.addresses()))
                                    .err())
                    .contains("TLS");
            files.security("add-client", "--name", "stranger").ok();
            try (Admin stranger = Admin.create(files.kafka("stranger"))) {
                assertThatThrownBy(() -> stranger.deleteTopics(List.of(TOPIC)).all().get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
            }
            for (int node : NODES) {
                assertThat(cluster.node(node).respondsToPlaintextRaft()).isFalse();
            }
        }
    }

    private static void assertBrokersReplicateLargeRecordsAndEndTransactions(
            TestCluster cluster, Logins logins) throws Exception {
        ObservedTopic.create(cluster, TOPIC, 3).close();
        byte[] large = new byte[900_000];
        new Random(1).nextBytes(large);

        try (var producer =
                KafkaClients.producer(cluster.addresses(), Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>(TOPIC, partition, null, large)).get();
            }
            producer.commitTransaction();
        }

        ClusterView view = new ClusterView(cluster);
        for (int node : NODES) {
            for (int partition : List.of(0, 1, 2)) {
                Await.until(
                        LIMIT,
                        "record and marker on node-" + node,
                        () ->
                                view.copy(node, TOPIC, partition)
                                        .filter(copy -> copy.highWatermark() >= 2)
                                        .isPresent());
            }
            assertThat(cluster.node(node).output()).doesNotContain(logins.files().clusterKey());
        }
        assertThat(KafkaClients.readAll(cluster.addresses(), TOPIC)).containsExactly(large);
    }

    private static void demand(TestCluster cluster, String demand, String acls) {
        for (int node : NODES) {
            cluster.node(node)
                    .environment("MLOG_SEALING", demand)
                    .environment("MLOG_TLS", demand)
                    .environment("MLOG_LOGIN", demand)
                    .environment("MLOG_ACLS", acls)
                    .environment("MLOG_SUPER_USERS", Logins.SUPER_USERS);
        }
    }

    /** Every node leads a partition, so that each follows each. */
    private static ObservedTopic written(TestCluster cluster, String name) throws IOException {
        ObservedTopic topic = ObservedTopic.create(cluster, name, NODES.size());
        topic.write(new KafkaSink(cluster.addresses(), name), EVERY);
        topic.write(new MlogSink(cluster.addresses(), name), EVERY);
        topic.tail();
        return topic;
    }

    private static void restartInTurn(TestCluster cluster, ObservedTopic topic) throws Exception {
        for (int node : NODES) {
            assertThat(cluster.node(node).stop()).isZero();
            topic.awaitProgress(LIMIT);
            cluster.node(node).start();
            cluster.awaitConverged();
            topic.awaitProgress(LIMIT);
        }
    }

    private static void judge(ObservedTopic topic) throws Exception {
        assertThat(topic.judge(LIMIT)).isEmpty();
        assertThat(topic.counts()).as("no write failed").contains(" 0 unknown");
        System.out.println(topic.name() + ": " + topic.counts());
    }
}

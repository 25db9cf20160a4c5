package io.mlog.systemtests.groups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.InternalTopics;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.PythonSpeaker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator that cannot reach the metadata quorum for a few seconds. Real processes. */
class PausedPeersTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /**
     * Longer than the coordinator waits for the metadata before it responds, and longer than {@code
     * isr-lag-time}, after which a leader with silent followers could resign.
     */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";

    @TempDir private Path folder;

    @Test
    @Timeout(300)
    void librdkafkaResumesWhenTheOtherBrokersPauseDuringItsOffsetFetch() throws Exception {
        PythonSpeaker python = new PythonSpeaker(PythonSpeaker.Library.CONFLUENT);
        python.requireOrSkip();
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 3)) {
            cluster.start();
            int coordinatorPort = commitBetweenTwoRecords(cluster.addresses());
            List<Child> others =
                    IntStream.rangeClosed(1, cluster.size())
                            .mapToObj(cluster::node)
                            .filter(broker -> broker.rpcPort() != coordinatorPort)
                            .map(BrokerProcess::process)
                            .toList();
            assertThat(others).hasSize(2);

            try (Child consumer =
                    Child.start(python.script("resume", cluster.addresses(), TOPIC, GROUP))) {
                consumer.out().awaitLine(LIMIT, "the assignment", "assigned"::equals);
                ClusterView view = new ClusterView(cluster);
                int epoch = view.coordinatorEpoch(1, InternalTopics.CONSUMER_OFFSETS, GROUP);
                for (Child broker : others) {
                    broker.signal("STOP");
                }
                consumer.stdin().close();
                // The length of the pause is the fault under test; no event is awaited.
                Thread.sleep(PAUSE);
                for (Child broker : others) {
                    broker.signal("CONT");
                }

                assertThat(consumer.awaitExit(LIMIT)).as(consumer.output()).isZero();
                assertThat(consumer.out().lastLine()).isEqualTo("second");

                // The consumer's request can overtake a resignation that waited for the quorum.
                cluster.awaitConverged();
                for (int node = 1; node <= cluster.size(); node++) {
                    assertThat(view.coordinatorEpoch(node, InternalTopics.CONSUMER_OFFSETS, GROUP))
                            .as("the coordinator's leader epoch on node-%d", node)
                            .isEqualTo(epoch);
                }
            }
        }
    }

    /** Returns the port of the group's coordinator. */
    private static int commitBetweenTwoRecords(String addresses) throws Exception {
        try (Admin admin = KafkaClients.admin(addresses);
                KafkaProducer<byte[], byte[]> producer =
                        KafkaClients.producer(addresses, Map.of())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
            for (String value : List.of("first", "second")) {
                producer.send(new ProducerRecord<>(TOPIC, value.getBytes(UTF_8))).get();
            }
            admin.alterConsumerGroupOffsets(
                            GROUP, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
            return admin.describeConsumerGroups(List.of(GROUP))
                    .all()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .coordinator()
                    .port();
        }
    }
}

package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestCluster;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What three running brokers do with their copies of an idle partition. */
final class RunningReplicasTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> VALUES =
            IntStream.range(0, 60).mapToObj("pay %06d"::formatted).toList();

    private static TestCluster cluster;
    private static AdminClient admin;

    /** A fault of the active segment. */
    enum Fault {
        FLIPPED_VALUE,
        FLIPPED_OFFSET,
        SHORTENED
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory, 3);
        cluster.nodes()
                .forEach(node -> cluster.node(node).flag("--retention-check-interval-ms", "100"));
        cluster.start();
        admin = AdminClient.connect(cluster.addresses());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderFindsAFaultWithoutAReaderAndRepairsIt(Fault fault) throws Exception {
        String topic = fill(fault.name());
        int leader = cluster.leader(1, topic);
        byte[] intact = Files.readAllBytes(segment(leader, topic));

        try (RandomAccessFile file = new RandomAccessFile(segment(leader, topic).toFile(), "rw")) {
            int position = fault == Fault.FLIPPED_OFFSET ? 7 : intact.length - 3;
            if (fault == Fault.SHORTENED) {
                file.setLength(intact.length / 2);
            } else {
                file.seek(position);
                file.write(intact[position] ^ 1);
            }
        }

        Await.until(
                LIMIT,
                "the repaired segment",
                () -> Files.mismatch(segment(leader, topic), segment(leader % 3 + 1, topic)) < 0);
        cluster.awaitConverged();
        assertThat(segment(leader, topic)).hasBinaryContent(intact);
        assertThat(KafkaClients.readAll(cluster.addresses(), topic))
                .map(value -> new String(value, UTF_8))
                .isEqualTo(VALUES);
        assertThat(cluster.node(leader).output()).contains("the log of " + topic + "-0 is corrupt");
    }

    @Test
    void followersDeleteWhatTheirLeaderHasExpired() throws Exception {
        String topic = fill("expiring");

        admin.alterTopic(topic, Map.of("retention.ms", Optional.of("1")));

        for (int node : cluster.nodes()) {
            Await.until(
                    LIMIT,
                    "node-" + node + " to delete its segment",
                    () -> Files.notExists(segment(node, topic)));
        }
    }

    private static String fill(String topic) throws Exception {
        admin.createTopic(topic, 1, 3, Map.of());
        cluster.awaitConverged();
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of("linger.ms", 0))) {
            for (String value : VALUES) {
                producer.send(new ProducerRecord<>(topic, value.getBytes(UTF_8))).get();
            }
        }
        cluster.awaitConverged();
        cluster.nodes().forEach(node -> cluster.node(node).awaitSegmentsWritten());
        return topic;
    }

    private static Path segment(int node, String topic) {
        return cluster.node(node).dataDir().resolve(topic + "-0/00000000000000000000.log");
    }
}

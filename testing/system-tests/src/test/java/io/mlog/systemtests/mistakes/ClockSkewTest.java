package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ClockLibrary;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Tools;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All brokers start 8 days in the past, so that a return to the present is a jump ahead. */
final class ClockSkewTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int SEGMENT_BYTES = 1 << 20;

    @Test
    void aLeaderWhoseClockJumpsExpiresOnlyWhatHasExpiredForTheMajority(@TempDir Path directory)
            throws Exception {
        Tools.requireOrSkip("gcc");
        String library = ClockLibrary.compileInto(directory);
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3)) {
            for (int node : cluster.nodes()) {
                Path slow = Files.createFile(directory.resolve("slow-" + node));
                cluster.node(node)
                        .flag("--retention-check-interval-ms", "100")
                        .environment("LD_PRELOAD", library)
                        .environment("SLOW_CLOCK", slow.toString());
            }
            cluster.start();
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                TieredTopic topic =
                        TieredTopic.with(
                                admin,
                                "orders",
                                List.of(1, 2, 3),
                                Map.of("segment.bytes", "" + SEGMENT_BYTES));
                writeSegment(cluster, Duration.ofDays(10));
                writeSegment(cluster, Duration.ofDays(8));
                int leader = cluster.leader(1, "orders");

                Files.delete(directory.resolve("slow-" + leader));
                topic.set(Map.of("retention.ms", "86400000"));

                Await.until(LIMIT, "the older segment to expire", () -> topic.start() > 0);
                assertThat(topic.start()).isOne();
                assertThat(new Why(cluster.addresses()).await("CLOCK_SKEW").sentence())
                        .contains("node-" + leader + " is 8 days ahead");

                Files.delete(directory.resolve("slow-" + (leader % 3 + 1)));
                Await.until(LIMIT, "the majority's time to apply", () -> topic.start() == 2);
            }
        }
    }

    private static void writeSegment(ClusterProcesses cluster, Duration age) throws Exception {
        long timestampMs = Instant.now().minus(age).toEpochMilli();
        byte[] value = new byte[SEGMENT_BYTES * 2 / 3];
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            producer.send(new ProducerRecord<>("orders", 0, timestampMs, null, value)).get();
        }
    }
}

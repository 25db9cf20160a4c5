package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClockLibrary;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import io.mlog.systemtests.tiering.Numbered;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers whose clocks switch between the present and 8 days earlier. */
final class ClockSkewTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int SEGMENT_BYTES = 1 << 20;

    /** All brokers start in the past, so that a return to the present is a jump ahead. */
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
                        .contains("node-" + leader + " is 8 d ahead");
                assertThat(timestampOfJsonProduce(cluster.node(leader), 2))
                        .as("the time of the majority")
                        .isBefore(Instant.now().minus(Duration.ofDays(7)));

                Files.delete(directory.resolve("slow-" + (leader % 3 + 1)));
                Why why = new Why(cluster.addresses());
                Await.until(
                        LIMIT,
                        "the leader to find the majority's jump",
                        () ->
                                why.findings()
                                        .toString()
                                        .contains("node-" + leader + " is 8 d ahead of the last"));
                assertThat(topic.start()).isOne();
            }
        }
    }

    @Test
    void aStartWithAClockThatIsAYearAheadDeletesOnlyWhatHadExpired(@TempDir Path directory)
            throws Exception {
        Tools.requireOrSkip("gcc");
        Map<String, String> month = Map.of("retention.ms", "" + Duration.ofDays(30).toMillis());
        try (BrokerProcess broker = BrokerProcess.in(directory.resolve("data")).inJvm();
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.flag("--retention-check-interval-ms", "100").start();
            TieredTopic fresh = TieredTopic.with(admin, "fresh", List.of(1), month);
            Numbered.write(broker.address(), fresh, 100);
            broker.stop();

            broker.asProcess()
                    .environment("LD_PRELOAD", ClockLibrary.compileInto(directory))
                    .environment("CLOCK_OFFSET_SECONDS", "" + Duration.ofDays(365).toSeconds())
                    .start();

            // Each deletion shows a retention check, so a whole check lies between the two.
            for (String name : List.of("first", "second")) {
                TieredTopic old = TieredTopic.with(admin, name, List.of(1), month);
                long timestampMs = Instant.now().minus(Duration.ofDays(31)).toEpochMilli();
                try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
                    producer.send(new ProducerRecord<>(name, 0, timestampMs, null, new byte[1]))
                            .get();
                }
                Await.until(LIMIT, "the old record to expire", () -> old.start() == 1);
            }
            assertThat(fresh.start()).isZero();
            Numbered.verify(broker.address(), fresh, 0, 100);
            assertThat(new Why(broker.address()).await("CLOCK_SKEW").sentence())
                    .contains("is 365 d ahead of the last time that the broker trusted");
        }
    }

    @Test
    void aSingleBrokerStampsRecordsWithoutAStepBackOfItsClock(@TempDir Path directory)
            throws Exception {
        Tools.requireOrSkip("gcc");
        Path slow = directory.resolve("slow");
        try (BrokerProcess broker =
                        BrokerProcess.in(directory.resolve("data"))
                                .environment("LD_PRELOAD", ClockLibrary.compileInto(directory))
                                .environment("SLOW_CLOCK", slow.toString());
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            TieredTopic.with(admin, "orders", List.of(1), Map.of());
            Instant dayAgo = Instant.now().minus(Duration.ofDays(1));

            Files.createFile(slow);

            assertThat(timestampOfJsonProduce(broker, 1)).isAfter(dayAgo);
            assertThat(new Why(broker.address()).await("CLOCK_SKEW").sentence())
                    .contains("is 8 d behind the last time that the broker trusted");
        }
    }

    @Test
    void theSlowOneOfTwoBrokersStampsRecordsWithTheOtherClock(@TempDir Path directory)
            throws Exception {
        Tools.requireOrSkip("gcc");
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 2)) {
            cluster.node(1)
                    .environment("LD_PRELOAD", ClockLibrary.compileInto(directory))
                    .environment("SLOW_CLOCK", "" + Files.createFile(directory.resolve("slow")));
            cluster.start();
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                TieredTopic.with(admin, "orders", List.of(1, 2), Map.of());
            }
            Why why = new Why(cluster.addresses());
            Await.until(
                    LIMIT,
                    "node 1 to read the other clock",
                    () -> why.findings().toString().contains("node-1 is 8 d behind"));
            assertThat(cluster.leader(1, "orders")).isOne();

            assertThat(timestampOfJsonProduce(cluster.node(1), 1))
                    .isAfter(Instant.now().minus(Duration.ofDays(1)));
        }
    }

    /** The record is too small to begin a segment. */
    private static Instant timestampOfJsonProduce(TestBroker broker, int records) throws Exception {
        JsonRpc.call(
                broker.rpcPort(),
                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"orders\",\"text\":\"now\",\"acks\":2}");
        List<Long> timestamps = new ArrayList<>();
        try (var consumer = KafkaClients.consumer(broker.address(), Map.of())) {
            KafkaClients.readToEnd(
                    consumer,
                    List.of(new TopicPartition("orders", 0)),
                    record -> timestamps.add(record.timestamp()));
        }
        assertThat(timestamps).hasSize(records);
        return Instant.ofEpochMilli(timestamps.getLast());
    }

    private static void writeSegment(ClusterProcesses cluster, Duration age) throws Exception {
        long timestampMs = Instant.now().minus(age).toEpochMilli();
        byte[] value = new byte[SEGMENT_BYTES * 2 / 3];
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            producer.send(new ProducerRecord<>("orders", 0, timestampMs, null, value)).get();
        }
    }
}

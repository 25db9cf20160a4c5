package io.mlog.systemtests.memory;

import static io.mlog.systemtests.memory.LargeRecords.MB;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Short-lived work on a real broker with a heap of 256 MB streams or waits for its turn. */
@Timeout(420)
@CpuHeavy
class WorkMemoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir private Path folder;
    private BrokerProcess broker;

    @BeforeEach
    void start() throws Exception {
        broker =
                BrokerProcess.in(folder.resolve("data"))
                        .environment("MLOG_HEAP", "256m")
                        .jvmOptions("-XX:MaxRAM=4g")
                        .flag("--compaction-check-interval-ms", "100");
        broker.start();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aSmallBatchThatExpandsTo66MegabytesIsCompactedAndSurvivesARestart() throws Exception {
        LargeRecords.create(broker.address(), "keyed", LargeRecords.COMPACTED);
        LargeRecords.writeZeros(broker.address(), "keyed", "zstd", 66, MB);
        LargeRecords.writeZeros(broker.address(), "keyed", "none", 1, 1);

        Await.until(LIMIT, "a compaction", () -> metric("mlog_cleaner_runs_total") > 0);
        broker.kill9();
        broker.start();

        assertThat(metric("mlog_cleaner_uncleanable_partitions")).isZero();
        List<Integer> sizes = new ArrayList<>();
        KafkaClients.readAll(broker.address(), "keyed", value -> sizes.add(value.length));
        assertThat(sizes).hasSize(66).endsWith(1).filteredOn(size -> size == MB).hasSize(65);
    }

    @Test
    void sixConcurrentWritesOf50MegabytesSucceedAndTheConsumerCommandReadsOne() throws Exception {
        LargeRecords.create(broker.address(), "large", LargeRecords.FOR_LARGE_BATCHES);
        LargeWrite write = LargeWrite.ofKafka("large", 50 << 20);

        assertThat(LargeRecords.concurrently(6, () -> write.sendKafka(broker.rpcPort())))
                .containsOnly((short) 0);

        Path out = folder.resolve("out");
        Commands.run(
                        LIMIT,
                        Launch.bin("consumer", "connect", "--addrs", broker.address())
                                .with("--topic", "large", "--offset", "5", "--max", "1")
                                .to(out))
                .ok();
        assertThat(Files.size(out)).isEqualTo((50 << 20) + 1);
    }

    @Test
    void sixConcurrentJsonWritesOf50MegabytesSucceed() throws Exception {
        LargeRecords.create(broker.address(), "large", LargeRecords.FOR_LARGE_BATCHES);
        LargeWrite write = LargeWrite.ofJson("large", 50 * MB);

        assertThat(LargeRecords.concurrently(6, () -> write.sendJson(broker.rpcPort())))
                .allSatisfy(response -> assertThat(response).contains("ProduceResponse"));
    }

    @Test
    void aJsonRequestOfMillionsOfEmptyRecordsIsRejectedWithTheLimit() throws Exception {
        String request =
                "{\"id\":1,\"type\":\"ProduceBatch\",\"topic\":\"t\",\"values\":[%s\"\"]}"
                        .formatted("\"\",".repeat(10_000_000));

        assertThat(JsonRpc.call(broker.rpcPort(), request))
                .contains("\"id\":1", "MESSAGE_TOO_LARGE", "MLOG_HEAP");
    }

    @Test
    void clientsThatNeverReadHoldABoundedSumWhileOthersAreServed() throws Exception {
        LargeRecords.create(broker.address(), "large", LargeRecords.FOR_LARGE_BATCHES);
        assertThat(LargeWrite.ofKafka("large", 20 * MB).sendKafka(broker.rpcPort())).isZero();
        String fetch = "{\"id\":1,\"type\":\"Fetch\",\"topic\":\"large\",\"offset\":0}";
        String unread = "mlog_memory_usage_ratio{kind=\"response_buffers\"}";
        List<RawConnection> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                idle.add(RawConnection.to(broker.rpcPort(), LIMIT));
                idle.getLast().sendJson(fetch);
            }
            Await.until(LIMIT, "unread responses near the limit", () -> metric(unread) > 0.75);

            try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
                assertThat(producer.send(new ProducerRecord<>("small", new byte[1])).get().offset())
                        .isZero();
            }
            // Forty responses would be 17 times the share; each thread may add one beyond it.
            assertThat(metric(unread)).isLessThan(5);
        } finally {
            for (RawConnection each : idle) {
                each.close();
            }
        }
        assertThat(JsonRpc.call(broker.rpcPort(), fetch)).hasSizeGreaterThan(20 * MB);
        Await.until(LIMIT, "the release of all responses", () -> metric(unread) == 0);
    }

    @Test
    void kafkaClientsThatNeverReadTheirMetadataHoldABoundedSum() throws Exception {
        try (Admin admin = KafkaClients.patientAdmin(broker.address())) {
            admin.createTopics(List.of(new NewTopic("wide", 1_000, (short) 1))).all().get();
        }
        // Metadata version 0 for all topics, with correlation id 0 and no client id.
        byte[] request =
                RawConnection.frame(
                        ByteBuffer.allocate(14)
                                .putShort(0, (short) 3)
                                .putShort(8, (short) -1)
                                .array());
        ByteBuffer requests = ByteBuffer.allocate(1_000 * request.length);
        while (requests.hasRemaining()) {
            requests.put(request);
        }
        List<RawConnection> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                idle.add(RawConnection.to(broker.rpcPort(), LIMIT));
                idle.getLast().send(requests.array());
            }

            // A slow broker closes stalled connections before it reaches the hard limit, and
            // logs only a client's first fault. ListenerLimitsTest forces the hard limit.
            Await.until(
                    LIMIT,
                    "a disconnection for lack of memory",
                    () -> broker.process().output().contains("the memory for unread responses"));
            assertThat(metric("mlog_memory_usage_ratio{kind=\"response_buffers\"}")).isLessThan(4);
            try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
                assertThat(producer.send(new ProducerRecord<>("small", new byte[1])).get().offset())
                        .isZero();
            }
        } finally {
            for (RawConnection each : idle) {
                each.close();
            }
        }
    }

    private double metric(String name) throws IOException, InterruptedException {
        return broker.http("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }
}

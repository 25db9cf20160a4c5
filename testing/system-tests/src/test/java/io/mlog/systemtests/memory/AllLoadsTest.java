package io.mlog.systemtests.memory;

import static io.mlog.systemtests.memory.LargeRecords.MB;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every load that once ended a broker with a heap of 256 MB, together, with {@code kill -9} after
 * each round. At full scale, the loads are ten times as large as those that ended the broker.
 * Prints the longest stall of a well-behaved application.
 */
@Tag("scaled")
@CpuHeavy
class AllLoadsTest {
    private static final int ROUNDS = Scale.of(1, 2);
    private static final int ABANDONED_GROUPS = Scale.of(2_500, 125_000);
    private static final int LARGE_GROUPS = Scale.of(200, 5_400);
    private static final int PRODUCERS = Scale.of(1_000, 42_500);
    private static final int LARGE_RECORD_PASSES = Scale.of(1, 5);

    private interface Load {
        void run() throws Exception;
    }

    @Test
    @Timeout(3600)
    void theBrokerServesOrRejectsClearlyAndAWellBehavedApplicationContinues(@TempDir Path folder)
            throws Exception {
        try (BrokerProcess broker =
                BrokerProcess.in(folder)
                        .environment("MLOG_HEAP", "256m")
                        .flag("--compaction-check-interval-ms", "1000")) {
            broker.start();
            String address = broker.address();
            LargeRecords.create(address, "keyed", LargeRecords.COMPACTED);
            LargeRecords.create(address, "large", LargeRecords.FOR_LARGE_BATCHES);
            LargeRecords.writeZeros(address, "dense", "zstd", 1, 80 * MB);
            try (Admin admin = KafkaClients.admin(address)) {
                admin.createTopics(List.of(new NewTopic("busy", 100, (short) 1))).all().get();
            }
            SteadyWork steady = new SteadyWork(address);
            try {
                steady.awaitProgress();
                for (int round = 0; round < ROUNDS; round++) {
                    steady.takeLongestStall();
                    runTogether(loads(broker, round));
                    steady.awaitProgress();
                    System.out.println("longest stall under load: " + steady.takeLongestStall());
                    assertThat(broker.http("/ready").body()).contains("MLOG_HEAP");
                    broker.kill9();
                    broker.start();
                    steady.awaitProgress();
                    System.out.println("stall across kill -9: " + steady.takeLongestStall());
                }
            } finally {
                steady.stop();
            }
        }
    }

    private static List<Load> loads(BrokerProcess broker, int round) {
        String address = broker.address();
        String large = "m".repeat(4_000);
        return List.of(
                () -> rejectsSome(CommitLoad.run(address, "gone" + round, ABANDONED_GROUPS, "")),
                () -> rejectsSome(CommitLoad.run(address, "large" + round, LARGE_GROUPS, large)),
                () -> {
                    long first = 1_000_000 + (long) round * PRODUCERS;
                    var result = ShortLivedProducers.write(address, "busy", 100, first, PRODUCERS);
                    assertThat(result.failed()).as(result.lastError()).isZero();
                },
                () -> largeRecords(broker));
    }

    private static void rejectsSome(CommitLoad load) {
        assertThat(load.rejected()).isPositive();
    }

    private static void largeRecords(BrokerProcess broker) throws Exception {
        String address = broker.address();
        int port = broker.rpcPort();
        LargeWrite write = LargeWrite.ofKafka("large", 50 * MB);
        for (int i = 0; i < LARGE_RECORD_PASSES; i++) {
            LargeRecords.writeZeros(address, "keyed", "zstd", 66, MB);
            assertThat(LargeRecords.concurrently(6, () -> write.sendKafka(port)))
                    .containsOnly((short) 0);
            assertThat(
                            LargeRecords.concurrently(
                                    8, () -> LargeRecords.lookUpByTime(address, "dense")))
                    .containsOnly(0L);
            String fetch = "{\"id\":1,\"type\":\"Fetch\",\"topic\":\"large\",\"offset\":0}";
            assertThat(JsonRpc.call(port, fetch).length()).isGreaterThan(50 * MB);
        }
    }

    private static void runTogether(List<Load> loads) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Boolean>> running = new ArrayList<>();
            for (Load load : loads) {
                running.add(
                        threads.submit(() -> {
                            load.run();
                            return true;
                        }));
            }
            for (Future<Boolean> each : running) {
                each.get();
            }
        }
    }
}

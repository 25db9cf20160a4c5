package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.disk.SmallFileStore;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The cache of the remote store shares its disk with the logs, and gives way to producers. */
class CacheOnFullDiskTest {
    private static final int DISK_MIB = 160;
    private static final int REMOTE_MIB = 48;
    private static final int BELOW_RESERVE_MIB = 3;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void producersGetTheSpaceOfAWarmCacheAndReadersResumeAfterwards(@TempDir Path directory)
            throws Exception {
        try (BrokerProcess broker =
                BrokerProcess.in(directory.resolve("data"))
                        .disk("small:" + (DISK_MIB << 20))
                        .flag(StoreDirectory.in(directory).flags())
                        .flag("--flush-method", "files")) {
            broker.start();
            try (Admin admin = KafkaClients.admin(broker.address())) {
                TieredTopic tiered = TieredTopic.create(admin, "tiered", List.of(1), Map.of());
                TieredTopic filler = TieredTopic.with(admin, "filler", List.of(1), Map.of());
                long end = Numbered.write(broker.address(), tiered, REMOTE_MIB * Numbered.PER_MIB);
                tiered.awaitOnlyRemote(end);
                Numbered.verify(broker.address(), tiered, 0, end);
                assertThat(cacheBytes(broker)).isGreaterThan(40 << 20);

                // More than would fit beside the cache.
                Numbered.write(
                        broker.address(), filler, (DISK_MIB - REMOTE_MIB + 8) * Numbered.PER_MIB);
                // The cache shrinks in the background, so there can be space after a rejection.
                filler.await(
                        "the cache is empty",
                        () -> {
                            fill(broker, filler);
                            return cacheBytes(broker) == 0;
                        });
                leaveLessThanTheReserve(directory.resolve("data"));

                try (var consumer =
                        Reading.consumer(
                                broker.address(),
                                tiered,
                                0,
                                Map.of("auto.offset.reset", "latest"))) {
                    fill(broker, filler);
                    tiered.await(
                            "a download has failed",
                            () -> {
                                assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                                return BrokerMetrics.of(broker, "mlog_remote_failed_downloads") > 0;
                            });
                    admin.deleteTopics(List.of(filler.name())).all().get();
                    Numbered.verify(consumer, 0, end);
                }
            }
        }
    }

    /**
     * A rejected record leaves some space, which the broker's next measurement offers to the cache.
     */
    private static void leaveLessThanTheReserve(Path data) throws IOException {
        Await.eventually(
                "the deletion of the cache's files",
                () -> SmallFileStore.sizeOf(data.resolve("remote-cache").toFile()) == 0);
        long usedBytes = SmallFileStore.sizeOf(data.toFile());
        try (var ballast = new RandomAccessFile(data.resolve("ballast").toFile(), "rw")) {
            ballast.setLength(((DISK_MIB - BELOW_RESERVE_MIB) << 20) - usedBytes);
        }
    }

    private static double cacheBytes(TestBroker broker) throws Exception {
        return BrokerMetrics.of(broker, "mlog_remote_cache_bytes");
    }

    private static void fill(TestBroker broker, TieredTopic filler) {
        String request =
                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"filler\",\"value\":\"%s\"}"
                        .formatted("AAAA".repeat(200_000));
        filler.await(
                "the disk is full",
                () -> JsonRpc.call(broker.rpcPort(), request).contains("DISK_FULL"));
    }
}

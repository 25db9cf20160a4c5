package io.mlog.systemtests.memory;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.jspecify.annotations.Nullable;

/**
 * A well-behaved application on its own thread: an idempotent producer writes a record, and a
 * member of a group reads and commits it, again and again.
 */
final class SteadyWork {
    private static final String TOPIC = "steady";
    private static final int PATIENCE_MS = 300_000;
    private static final int PAUSE_MS = 20;

    private final Thread thread;
    private volatile boolean stopped;
    private volatile long rounds;
    private volatile long longestRoundNanos;
    private volatile @Nullable Exception failure;

    SteadyWork(String address) {
        thread = Thread.ofPlatform().daemon().unstarted(() -> run(address));
        thread.start();
    }

    private void run(String address) {
        try (var producer =
                        KafkaClients.producer(
                                address,
                                Map.of(
                                        "enable.idempotence",
                                        true,
                                        "delivery.timeout.ms",
                                        PATIENCE_MS));
                var consumer =
                        KafkaClients.consumer(
                                address,
                                Map.of(
                                        "group.id",
                                        "steady",
                                        "enable.auto.commit",
                                        false,
                                        "auto.offset.reset",
                                        "earliest",
                                        "default.api.timeout.ms",
                                        PATIENCE_MS))) {
            consumer.subscribe(List.of(TOPIC));
            while (!stopped) {
                long begun = System.nanoTime();
                long written =
                        producer.send(new ProducerRecord<>(TOPIC, new byte[8])).get().offset();
                if (written != rounds) {
                    throw new IllegalStateException("record " + rounds + " got offset " + written);
                }
                for (long read = -1; read < written && !stopped; ) {
                    for (ConsumerRecord<byte[], byte[]> each :
                            consumer.poll(Duration.ofMillis(100))) {
                        read = each.offset();
                    }
                }
                try {
                    consumer.commitSync();
                } catch (RebalanceInProgressException later) {
                    // The next round commits this offset too.
                }
                longestRoundNanos = Math.max(longestRoundNanos, System.nanoTime() - begun);
                rounds = written + 1;
                Thread.sleep(PAUSE_MS);
            }
        } catch (Exception e) {
            failure = e;
        }
    }

    /** Waits for a whole further round; fails if a client has failed. */
    void awaitProgress() {
        long before = rounds;
        Await.until(
                Duration.ofMillis(PATIENCE_MS),
                "the progress of a producer and a group",
                () -> rounds > before + 1 || failure != null);
        if (failure != null) {
            throw new AssertionError("a well-behaved client failed", failure);
        }
    }

    /** The longest round since the last call. */
    Duration takeLongestStall() {
        Duration longest = Duration.ofNanos(longestRoundNanos);
        longestRoundNanos = 0;
        return longest;
    }

    void stop() throws InterruptedException {
        stopped = true;
        thread.join(Duration.ofSeconds(30));
    }
}

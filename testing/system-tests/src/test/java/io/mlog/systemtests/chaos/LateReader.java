package io.mlog.systemtests.chaos;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;

/**
 * A share group that reads the output of a {@link CopyJob} with {@code read_committed}. At full
 * scale, a delivery delay makes it read from the remote store during the faults.
 */
final class LateReader implements AutoCloseable {
    private static final String GROUP = "late-readers";
    private static final Duration DELAY = Scale.of(Duration.ZERO, Duration.ofSeconds(30));
    private static final Duration PAUSE = Duration.ofMillis(Scale.of(1_000, 100));

    private final KafkaShareConsumer<byte[], byte[]> consumer;
    private final Map<Integer, BitSet> delivered = new HashMap<>(); // guarded by this
    private final Repeater repeater;

    LateReader(String addresses) throws Exception {
        try (Admin admin = KafkaClients.admin(addresses)) {
            QueueJob.configureGroup(
                    admin,
                    GROUP,
                    Map.of(
                            "share.auto.offset.reset",
                            "earliest",
                            "share.isolation.level",
                            "read_committed",
                            "share.delivery.delay.ms",
                            DELAY.toMillis(),
                            "share.record.lock.duration.ms",
                            5_000,
                            "share.delivery.count.limit",
                            25));
        }
        consumer =
                KafkaClients.shareConsumer(
                        addresses,
                        Map.of(
                                "group.id",
                                GROUP,
                                "max.poll.records",
                                2_000,
                                "request.timeout.ms",
                                10_000));
        consumer.subscribe(List.of(CopyJob.OUTPUT));
        repeater = new Repeater("late-reader", PAUSE, this::poll);
    }

    private void poll() {
        try {
            consumer.poll(Duration.ZERO).forEach(this::add);
        } catch (KafkaException e) {
            System.out.println("             the late reader continues after " + e);
        }
    }

    private synchronized void add(ConsumerRecord<byte[], byte[]> record) {
        delivered
                .computeIfAbsent(record.partition(), _ -> new BitSet())
                .set(Math.toIntExact(record.offset()));
    }

    /** Waits until the group has received exactly these offsets. */
    void awaitOffsets(int partition, BitSet committed, Duration limit) {
        Await.until(
                limit,
                "the group " + GROUP + " to receive the committed records",
                () -> {
                    repeater.requireNoFailure();
                    requireOffsets(partition, committed);
                    return true;
                });
    }

    private synchronized void requireOffsets(int partition, BitSet committed) {
        BitSet different = (BitSet) committed.clone();
        different.xor(delivered.getOrDefault(partition, new BitSet()));
        int first = different.nextSetBit(0);
        if (first >= 0) {
            throw new IllegalStateException(
                    "%d offsets of partition %d differ; offset %d is %s"
                            .formatted(
                                    different.cardinality(),
                                    partition,
                                    first,
                                    committed.get(first) ? "missing" : "not committed"));
        }
    }

    synchronized long records() {
        return delivered.values().stream().mapToLong(BitSet::cardinality).sum();
    }

    @Override
    public void close() {
        repeater.close();
        QueueWorker.close(consumer);
    }
}

package io.mlog.systemtests.clients;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Kafka's Java consumer with {@code read_committed}, of one partition from its start. One thread.
 */
final class CommittedReader implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int POLL_MS = 50;

    private final Stage stage;
    private final TopicPartition partition;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();

    CommittedReader(Stage stage, TopicPartition partition) {
        this.stage = stage;
        this.partition = partition;
        this.consumer =
                KafkaClients.consumer(
                        stage.addresses(),
                        Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", POLL_MS));
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
    }

    /** Every committed value, once all that the partition holds now is decided. */
    static List<String> decided(Stage stage, TopicPartition partition) throws Exception {
        try (CommittedReader reader = new CommittedReader(stage, partition)) {
            return reader.decided();
        }
    }

    /** The same by this reader. */
    List<String> decided() throws Exception {
        long end =
                stage.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get()
                        .offset();
        Await.until(
                LIMIT,
                "the end of the transactions below offset %d of %s".formatted(end, partition),
                () -> {
                    poll();
                    return consumer.position(partition) >= end;
                });
        return read.stream().map(record -> Stage.text(record.value())).toList();
    }

    /** Reads on; every record so far. */
    List<ConsumerRecord<byte[], byte[]>> poll() {
        consumer.poll(Duration.ofMillis(POLL_MS)).forEach(read::add);
        return List.copyOf(read);
    }

    long lastStableOffset() {
        return Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
    }

    @Override
    public void close() {
        consumer.close();
    }
}

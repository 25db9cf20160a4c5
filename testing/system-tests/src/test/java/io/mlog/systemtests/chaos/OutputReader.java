package io.mlog.systemtests.chaos;

import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.JobHistory.Copied;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of a {@link CopyJob} from its start with {@code read_committed}, until it is
 * told an end and has come to it. Runs on one thread; any may tell it the end.
 */
final class OutputReader implements Runnable {
    private static final Duration POLL = Duration.ofMillis(100);

    private final String addresses;
    private final List<TopicPartition> partitions;
    private final BiConsumer<Integer, Copied> sink;
    private final Map<Integer, BitSet> offsets = new HashMap<>();
    private volatile @Nullable Map<TopicPartition, Long> ends;

    /**
     * @param sink takes each record with the number of its partition
     */
    OutputReader(
            String addresses, List<TopicPartition> partitions, BiConsumer<Integer, Copied> sink) {
        this.addresses = addresses;
        this.partitions = partitions;
        this.sink = sink;
    }

    void endAt(Map<TopicPartition, Long> offsets) {
        ends = offsets;
    }

    @Override
    public void run() {
        try (var consumer =
                KafkaClients.consumer(
                        addresses,
                        Map.of("isolation.level", "read_committed", "auto.offset.reset", "none"))) {
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            while (!isAtEnd(consumer)) {
                for (var record : consumer.poll(POLL)) {
                    sink.accept(record.partition(), Copied.of(SchemaJob.decode(record.value())));
                    offsets(record.partition()).set(Math.toIntExact(record.offset()));
                }
            }
        }
    }

    /** The offsets of the records that were read. Other threads must wait for the reader's end. */
    BitSet offsets(int partition) {
        return offsets.computeIfAbsent(partition, _ -> new BitSet());
    }

    private boolean isAtEnd(KafkaConsumer<byte[], byte[]> consumer) {
        Map<TopicPartition, Long> told = ends;
        return told != null
                && told.entrySet().stream()
                        .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }
}

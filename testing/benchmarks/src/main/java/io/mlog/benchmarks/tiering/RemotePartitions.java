package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One consumer reads 10 KB from each of many partitions whose records are only in the store. */
public final class RemotePartitions {
    private static final int RECORDS = 10;
    private static final int RECORD_BYTES = 1000;
    private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    /** The broker deletes the local segments in the background, which is no part of the read. */
    private static final long SETTLE_MS = 1500;

    private RemotePartitions() {}

    /** The flags for a store in that directory. The short intervals shorten the setup. */
    public static List<String> brokerFlags(Path store) {
        return List.of(
                "--remote-store=" + store.toUri(),
                "--remote-upload-ms=2000",
                "--retention-check-interval-ms=1000");
    }

    /** Creates and fills the topic, and returns the broker's CPU seconds for reading it. */
    public static double readCpuSeconds(Cluster broker, String topic, int partitions)
            throws IOException, InterruptedException {
        Set<TopicPartition> all = createRemote(broker, topic, partitions);
        Map<String, Object> settings = new HashMap<>(broker.loadSettings());
        settings.put("auto.offset.reset", "none");
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(all);
            all.forEach(partition -> consumer.seek(partition, 0));
            double before = broker.cpuSeconds();
            for (int left = RECORDS * partitions; left > 0; ) {
                int count = consumer.poll(STALL_LIMIT).count();
                if (count == 0) {
                    throw new IOException("the consumer stalled with " + left + " records unread");
                }
                left -= count;
            }
            return broker.cpuSeconds() - before;
        }
    }

    private static Set<TopicPartition> createRemote(Cluster broker, String topic, int partitions)
            throws InterruptedException {
        broker.createTopic(
                topic,
                partitions,
                Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
        Map<String, Object> settings = new HashMap<>(broker.loadSettings());
        // All records wait for the flush, so that each partition gets one batch and one object.
        settings.put("linger.ms", 30_000);
        settings.put("buffer.memory", (partitions + 64L) << 15);
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            new InTurnProducer(RECORDS * partitions, 0)
                    .write(producer, topic, partitions, new byte[RECORD_BYTES]);
        }
        Map<TopicPartition, OffsetSpec> starts = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            starts.put(new TopicPartition(topic, partition), OffsetSpec.earliestLocal());
        }
        broker.await(
                "the records have left the local logs",
                () -> {
                    TimeUnit.MILLISECONDS.sleep(
                            partitions / 4); // Frequent large requests delay the uploads.
                    return broker.admin().listOffsets(starts).all().get().values().stream()
                            .allMatch(start -> start.offset() == RECORDS);
                });
        TimeUnit.MILLISECONDS.sleep(SETTLE_MS);
        return starts.keySet();
    }
}

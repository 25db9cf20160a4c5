package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers that want more at once than the smallest cache has room for. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SmallCacheTest {
    private static final int CACHE_BYTES = 16 << 20;
    private static final int PARTITIONS = 24;
    private static final int RECORDS = 3 * Numbered.PER_MIB;

    private static TestBroker broker;
    private static Admin admin;
    private static List<TopicPartition> wide;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker =
                TestBroker.in(directory.resolve("data"))
                        .flag(StoreDirectory.in(directory).flags())
                        .flag("--remote-cache-bytes", Integer.toString(CACHE_BYTES));
        broker.start();
        admin = KafkaClients.admin(broker.address());
        TieredTopic topic =
                TieredTopic.create(
                        admin,
                        "wide",
                        List.of(1),
                        Map.of(
                                "remote.log.copy.disable",
                                "true",
                                "local.retention.ms",
                                "-2",
                                "local.retention.bytes",
                                "-2"));
        admin.createPartitions(Map.of("wide", NewPartitions.increaseTo(PARTITIONS))).all().get();
        wide =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(each -> new TopicPartition("wide", each))
                        .toList();
        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("batch.size", 128 << 10))) {
            for (int i = 0; i < PARTITIONS * RECORDS; i++) {
                producer.send(
                        new ProducerRecord<>(
                                "wide", i / RECORDS, new byte[1], Numbered.value(i % RECORDS)));
            }
        }
        topic.set(Map.of("remote.log.copy.disable", "false", "local.retention.ms", "1"));
        topic.await(
                "all is only remote",
                () ->
                        offsets(OffsetSpec.earliestLocal()).stream()
                                .allMatch(start -> start == RECORDS));
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    private static List<Long> offsets(OffsetSpec spec) throws Exception {
        return admin
                .listOffsets(wide.stream().collect(Collectors.toMap(each -> each, _ -> spec)))
                .all()
                .get()
                .values()
                .stream()
                .map(found -> found.offset())
                .toList();
    }

    private static double downloadedBytes() throws Exception {
        return BrokerMetrics.of(broker, "mlog_remote_downloaded_bytes");
    }

    @Test
    void consumerOfManyPartitionsDownloadsEachAboutOnce() throws Exception {
        double before = downloadedBytes();
        Map<Integer, Long> read = new HashMap<>();
        KafkaClients.readRecords(
                broker.address(),
                "wide",
                record ->
                        Numbered.verify(record, read.merge(record.partition(), 1L, Long::sum) - 1));
        assertThat(read.values()).hasSize(PARTITIONS).containsOnly((long) RECORDS);
        assertThat(downloadedBytes() - before)
                .isLessThan(2.0 * PARTITIONS * RECORDS * Numbered.RECORD_BYTES);
    }

    @Test
    void shareGroupOfManyPartitionsGetsEveryRecord() throws Exception {
        TieredTopic.set(
                admin,
                new ConfigResource(ConfigResource.Type.GROUP, "wide"),
                Map.of("share.auto.offset.reset", "earliest"));
        List<String> received = new ArrayList<>();
        double before = downloadedBytes();
        try (var consumer =
                KafkaClients.shareConsumer(broker.address(), Map.of("group.id", "wide"))) {
            consumer.subscribe(List.of("wide"));
            while (received.size() < PARTITIONS * RECORDS) {
                for (ConsumerRecord<byte[], byte[]> record :
                        consumer.poll(Duration.ofMillis(100))) {
                    Numbered.verify(record, record.offset());
                    received.add(record.partition() + "-" + record.offset());
                }
            }
        }
        assertThat(received).doesNotHaveDuplicates();
        assertThat(downloadedBytes() - before)
                .isLessThan(2.0 * PARTITIONS * RECORDS * Numbered.RECORD_BYTES);
    }

    @Test
    void timeLookupInManyPartitionsFindsEachOffset() throws Exception {
        assertThat(offsets(OffsetSpec.forTimestamp(0))).hasSize(PARTITIONS).containsOnly(0L);
    }

    @Test
    void recordThatIsLargerThanTheCacheIsRead() throws Exception {
        byte[] value = new byte[CACHE_BYTES + 1];
        new Random(1).nextBytes(value);
        TieredTopic topic =
                TieredTopic.create(
                        admin, "huge", List.of(1), Map.of("max.message.bytes", "20000000"));
        try (var producer =
                KafkaClients.producer(broker.address(), Map.of("max.request.size", 20_000_000))) {
            producer.send(new ProducerRecord<>("huge", value)).get();
        }
        topic.awaitOnlyRemote(1);
        assertThat(KafkaClients.readAll(broker.address(), "huge")).containsExactly(value);
    }
}

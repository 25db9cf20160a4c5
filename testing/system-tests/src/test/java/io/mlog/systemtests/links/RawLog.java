package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/** Partition 0 of a topic on a single broker, as Fetch and OffsetForLeaderEpoch return it. */
record RawLog(Site site, String topic) {
    TopicPartition partition() {
        return new TopicPartition(topic, 0);
    }

    long start() throws Exception {
        return site.admin()
                .listOffsets(Map.of(partition(), OffsetSpec.earliest()))
                .partitionResult(partition())
                .get()
                .offset();
    }

    void deleteBefore(long offset) throws Exception {
        site.admin()
                .deleteRecords(Map.of(partition(), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    /** The batches with records. Two batches are equal if all their bytes are. */
    List<RecordBatch> batches() throws Exception {
        List<RecordBatch> batches = new ArrayList<>();
        long end = Collections.max(site.ends(topic).values());
        try (KafkaConnection connection = connect()) {
            for (long offset = start(); offset < end; ) {
                var wanted =
                        new FetchRequestData.FetchPartition()
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1 << 20);
                var request =
                        new FetchRequestData()
                                .setTopics(
                                        List.of(
                                                new FetchRequestData.FetchTopic()
                                                        .setTopic(topic)
                                                        .setPartitions(List.of(wanted))));
                var data =
                        connection
                                .call(request, 12, FetchResponseData.class)
                                .responses()
                                .getFirst()
                                .partitions()
                                .getFirst();
                assertThat(FetchResponse.recordsSize(data)).as("%s", data).isPositive();
                for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
                    batches.add(batch);
                    offset = batch.nextOffset();
                }
            }
        }
        batches.removeIf(batch -> Objects.equals(batch.countOrNull(), 0));
        return batches;
    }

    /** The end offset of each epoch below {@code epoch}. */
    List<Long> epochEndsBelow(int epoch) throws IOException {
        List<Long> ends = new ArrayList<>();
        try (KafkaConnection connection = connect()) {
            for (int each = 0; each < epoch; each++) {
                var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
                request.topics()
                        .add(
                                new OffsetForLeaderTopic()
                                        .setTopic(topic)
                                        .setPartitions(
                                                List.of(
                                                        new OffsetForLeaderPartition()
                                                                .setLeaderEpoch(each))));
                ends.add(
                        connection
                                .call(request, 3, OffsetForLeaderEpochResponseData.class)
                                .topics()
                                .find(topic)
                                .partitions()
                                .getFirst()
                                .endOffset());
            }
        }
        return ends;
    }

    /** Writes one batch whose records have the keys from 0 to 9. */
    void writeBatch(String codec, int valueBytes) throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "compression.type",
                        codec,
                        "linger.ms",
                        60_000,
                        "enable.idempotence",
                        false,
                        "batch.size",
                        20 * valueBytes + 1024,
                        "max.request.size",
                        30 << 20);
        try (KafkaProducer<byte[], byte[]> producer =
                KafkaClients.producer(site.address(), settings)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int key = 0; key < 10; key++) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        topic,
                                        Integer.toString(key).getBytes(UTF_8),
                                        new byte[valueBytes])));
            }
            producer.flush();
            for (Future<?> each : sent) {
                each.get();
            }
        }
    }

    /**
     * Writes records with new keys, which roll the segment, until compaction removes the offset.
     */
    void awaitCompactionOf(long offset) {
        AtomicInteger key = new AtomicInteger(1000);
        try (KafkaProducer<byte[], byte[]> producer =
                KafkaClients.producer(site.address(), Map.of())) {
            Await.until(
                    Site.LIMIT,
                    "the compaction of " + topic,
                    () -> {
                        Site.produce(producer, topic, key.get(), key.incrementAndGet());
                        return batches().stream()
                                .noneMatch(batch ->
                                        batch.baseOffset() <= offset
                                                && offset <= batch.lastOffset());
                    });
        }
    }

    private KafkaConnection connect() throws IOException {
        return new KafkaConnection(
                Integer.parseInt(site.address().substring(site.address().lastIndexOf(':') + 1)));
    }
}

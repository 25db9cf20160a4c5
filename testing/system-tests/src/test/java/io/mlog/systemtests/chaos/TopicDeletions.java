package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Deletes and undeletes a tiered topic. The topic lives through the whole run, so each undeletion
 * must return old records from the remote store and new ones from the disks. Not thread-safe.
 */
final class TopicDeletions {
    static final String TOPIC = "undeleted";

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final String GROUP = "undeleted-readers";
    private static final int RECORDS_PER_STEP = 500;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Stage stage;
    private final FaultyCluster cluster;
    private int records;

    TopicDeletions(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
    }

    void deleteAndUndelete(Step step, Target target) throws Exception {
        cluster.awaitConverged();
        int node = stage.resolve(target);
        stage.begin(step, "a topic is deleted, and undeleted after kill -9 of node-" + node);
        append();
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            var offsets = Map.of(PARTITION, new OffsetAndMetadata(records));
            admin.alterConsumerGroupOffsets(GROUP, offsets).all().get();
            admin.deleteTopics(List.of(TOPIC)).all().get();
        }
        cluster.kill9(node);
        stage.hold(step);
        Clusters.retry(cluster, LIMIT, "topic", "undelete", TOPIC, "--yes");
        stage.tell("the topic is undeleted");
        requireRecords();
        requireCommittedOffset();
        cluster.startAgain(List.of(node));
        cluster.awaitConverged();
        requireRecords();
        stage.tell(records + " records and the committed offset came back");
    }

    private void append() throws Exception {
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            List<Future<?>> acknowledgements = new ArrayList<>();
            for (int i = 0; i < RECORDS_PER_STEP; i++) {
                byte[] value = ByteBuffer.allocate(Integer.BYTES).putInt(records++).array();
                acknowledgements.add(producer.send(new ProducerRecord<>(TOPIC, value)));
            }
            for (Future<?> acknowledgement : acknowledgements) {
                acknowledgement.get();
            }
        }
    }

    private void requireRecords() {
        assertThat(KafkaClients.readAll(cluster.addresses(), TOPIC))
                .map(value -> ByteBuffer.wrap(value).getInt())
                .isEqualTo(IntStream.range(0, records).boxed().toList());
    }

    private void requireCommittedOffset() {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            Await.until(
                    LIMIT,
                    "the committed offset " + records + " of " + GROUP,
                    () -> {
                        var offsets = admin.listConsumerGroupOffsets(GROUP);
                        var offset = offsets.partitionsToOffsetAndMetadata().get().get(PARTITION);
                        return offset != null && offset.offset() == records;
                    });
        }
    }
}

package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/** What Kafka's Java client does in transactions, by version 2 of their protocol. */
final class JavaTransactionRows {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IN_VAIN = Duration.ofMillis(500);
    private static final int PARTITIONS = 3;

    private JavaTransactionRows() {}

    static List<Row> rows() {
        return List.of(
                row(
                        "commit and abort across 3 partitions, read_committed and read_uncommitted",
                        JavaTransactionRows::commitsAndAborts),
                row(
                        "fencing by a second producer with the same transactional.id, and by fenceProducers",
                        JavaTransactionRows::fences),
                // A restart may take longer than the time-out of the transaction that is to
                // succeed.
                row(
                                "the producer continues after a transaction times out",
                                JavaTransactionRows::timesOut)
                        .onWholeCluster(),
                row(
                        "sendOffsetsToTransaction twice in one transaction, requireStable",
                        JavaTransactionRows::sendsOffsets),
                row(
                        "a new producer commits with a saved producer ID and epoch, as Flink's sink does",
                        JavaTransactionRows::resumes));
    }

    private static Row row(String what, Check check) {
        return Row.works(Client.JAVA, "transactions: " + what, check);
    }

    private static void commitsAndAborts(Stage stage) throws Exception {
        stage.createTopic(PARTITIONS);
        try (var writer = new TransactionalWriter(stage);
                var reader = new CommittedReader(stage, stage.partition(0))) {
            writer.begin("first", "second");
            assertThat(reader.lastStableOffset()).isZero();
            assertThat(reader.poll()).isEmpty();
            writer.commit();
            assertThat(reader.decided()).containsExactly("first", "second");
            writer.begin("aborted").abort();
            writer.begin("last").commit();
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(CommittedReader.decided(stage, stage.partition(partition)))
                    .containsExactly("first", "second", "last");
        }
        assertThat(stage.read(0)).containsExactly("first", "second", "aborted", "last");
        assertThat(stage.onlyProducer().producerEpoch())
                .as("version 2 raises the epoch with every transaction")
                .isGreaterThanOrEqualTo(3);
    }

    private static void fences(Stage stage) throws Exception {
        stage.createTopic(1);
        try (var first = new TransactionalWriter(stage)) {
            first.begin("of the first");
            try (var second = new TransactionalWriter(stage)) {
                assertThatThrownBy(first::commit).isInstanceOf(ProducerFencedException.class);
                second.begin("kept").commit();
                second.begin("of the second");
                stage.admin().fenceProducers(List.of(stage.name())).all().get();
                assertThatThrownBy(() -> second.send("too late"))
                        .hasCauseInstanceOf(InvalidProducerEpochException.class);
            }
        }
        assertThat(CommittedReader.decided(stage, stage.partition(0))).containsExactly("kept");
    }

    private static void timesOut(Stage stage) throws Exception {
        stage.createTopic(1);
        try (var writer = new TransactionalWriter(stage, stage.topic(), SHORT_TIMEOUT);
                var reader = new CommittedReader(stage, stage.partition(0))) {
            writer.begin("forgotten");
            assertThat(reader.decided()).isEmpty();
            assertThatThrownBy(() -> writer.send("too late"))
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
            writer.abort();
            writer.begin("in time").commit();
            assertThat(reader.decided()).containsExactly("in time");
        }
    }

    private static void sendsOffsets(Stage stage) throws Exception {
        stage.createTopic(1);
        TopicPartition partition = stage.partition(0);
        try (var writer = new TransactionalWriter(stage);
                var member =
                        KafkaClients.consumer(
                                stage.addresses(),
                                Map.of(
                                        "group.id",
                                        stage.group(),
                                        "group.protocol",
                                        "consumer",
                                        "enable.auto.commit",
                                        false))) {
            member.subscribe(List.of(stage.topic()));
            Await.until(
                    LIMIT,
                    "the member to have its partition",
                    () -> {
                        member.poll(Duration.ofMillis(50));
                        return !member.assignment().isEmpty();
                    });
            member.commitSync(offset(stage, 1));

            writer.begin("kept");
            writer.producer().sendOffsetsToTransaction(offset(stage, 2), member.groupMetadata());
            writer.producer().sendOffsetsToTransaction(offset(stage, 3), member.groupMetadata());
            stage.assertCommitted(stage.group(), 1);
            // A consumer always requires stable offsets.
            assertThatThrownBy(() -> member.committed(Set.of(partition), IN_VAIN))
                    .isInstanceOf(TimeoutException.class);
            writer.commit();
            assertThat(stage.stableOffset(0)).isEqualTo(3);

            writer.begin("aborted");
            writer.producer().sendOffsetsToTransaction(offset(stage, 4), member.groupMetadata());
            writer.abort();
            assertThat(stage.stableOffset(0)).isEqualTo(3);
        }
        assertThat(CommittedReader.decided(stage, partition)).containsExactly("kept");
    }

    private static Map<TopicPartition, OffsetAndMetadata> offset(Stage stage, long offset) {
        return Map.of(stage.partition(0), new OffsetAndMetadata(offset));
    }

    private static void resumes(Stage stage) throws Exception {
        stage.createTopic(1);
        try (var writer = new TransactionalWriter(stage)) {
            writer.begin("earlier").commit();
            writer.begin("in the checkpoint");
        }
        ProducerState open = stage.onlyProducer();
        assertThat(open.currentTransactionStartOffset()).isPresent();
        ResumedTransaction.commit(stage, open);
        // A job that fails again before its next checkpoint commits the same once more.
        ResumedTransaction.commit(stage, open);
        try (var writer = new TransactionalWriter(stage)) {
            writer.begin("later").commit();
        }
        assertThat(CommittedReader.decided(stage, stage.partition(0)))
                .containsExactly("earlier", "in the checkpoint", "later");
    }
}

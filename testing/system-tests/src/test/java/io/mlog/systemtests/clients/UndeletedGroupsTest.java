package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.clients.ShareMember.Delivery;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's consumers and share consumers continue in a topic that was deleted and undeleted. */
@Timeout(300)
class UndeletedGroupsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String READERS = "readers";
    private static final String RESCUED = "rescued";

    @Test
    void groupsContinueUnderAnotherNameAfterARestart(@TempDir Path directory) throws Exception {
        try (TestBroker broker = TestBroker.in(directory.resolve("data"))) {
            broker.start();
            try (Scene scene = new Scene(broker.address(), 1, directory)) {
                Stage stage = scene.stage("jobs");
                stage.createTopic(1);
                stage.fill(1, 6);
                ShareGroup workers = ShareGroup.of(stage).configure(Map.of());
                finishAllButTheOddJobs(stage);
                assertThat(readOneAndCommit(stage, stage.topic(), 4)).isZero();

                stage.admin().deleteTopics(List.of(stage.topic())).all().get();
                assertThat(stage.committed(READERS)).isEmpty();
                assertThat(workers.offsets()).isEmpty();
                stage.createTopic(1);
                stage.fill(1, 2);
                assertThat(readOneAndCommit(stage, stage.topic(), 1)).isZero();
                broker.stop();
                broker.start();
                Commands.run(
                                LIMIT,
                                Launch.bin("mlog", "topic", "undelete", stage.topic())
                                        .with("--as", RESCUED, "-b", broker.address()))
                        .ok();

                assertThat(readOneAndCommit(stage, RESCUED, 5)).isEqualTo(4);
                assertThat(stage.committed(READERS)).containsEntry(stage.partition(0), 1L);
                try (ShareMember member = member(stage, RESCUED)) {
                    assertThat(member.process(3, _ -> AcknowledgeType.ACCEPT))
                            .allMatch(delivery -> delivery.count() == 2)
                            .extracting(Delivery::offset)
                            .containsExactly(1L, 3L, 5L);
                }
            }
        }
    }

    /** The odd jobs are released when the member closes. */
    private static void finishAllButTheOddJobs(Stage stage) {
        try (ShareMember member = member(stage, stage.topic())) {
            List<ConsumerRecord<byte[], byte[]>> jobs = new ArrayList<>();
            member.consumer().poll(LIMIT).forEach(jobs::add);
            assertThat(jobs).hasSize(6);
            jobs.stream()
                    .filter(job -> job.offset() % 2 == 0)
                    .forEach(job -> member.consumer().acknowledge(job));
            assertThat(member.consumer().commitSync().values()).containsExactly(Optional.empty());
        }
    }

    /** Returns the offset at which the consumer group began to read. */
    private static long readOneAndCommit(Stage stage, String topic, long offset) {
        Map<String, Object> settings =
                Map.of(
                        "group.id",
                        READERS,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false);
        try (KafkaConsumer<byte[], byte[]> consumer =
                KafkaClients.consumer(stage.addresses(), settings)) {
            consumer.subscribe(List.of(topic));
            ConsumerRecord<byte[], byte[]> first = consumer.poll(LIMIT).iterator().next();
            consumer.commitSync(
                    Map.of(
                            consumer.assignment().iterator().next(),
                            new OffsetAndMetadata(offset, first.leaderEpoch(), "")));
            return first.offset();
        }
    }

    private static ShareMember member(Stage stage, String topic) {
        return new ShareMember(stage.addresses(), stage.group(), topic, Map.of());
    }
}

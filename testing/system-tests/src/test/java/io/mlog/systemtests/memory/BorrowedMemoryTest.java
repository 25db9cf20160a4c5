package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeHistory;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary work that needs more than its share of a small heap. */
@Timeout(480)
class BorrowedMemoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final int GROUPS = 40;
    private static final int PARTITIONS = 50;

    /** The share for the history holds about 600 topics that are written. */
    private static final int TOPICS = Scale.of(700, 1_000);

    private static BrokerProcess broker;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = BrokerProcess.in(folder).inSmallContainer();
        broker.start();
    }

    @AfterEach
    void assertWithinLimits() throws Exception {
        broker.assertFitsSmallContainer();
        assertThat(broker.http("/ready").body()).doesNotContain("memory");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void fortyShareGroupsReceiveTheRecordsOfFiftyPartitions() throws Exception {
        List<KafkaShareConsumer<byte[], byte[]>> workers = new ArrayList<>();
        try (AdminClient admin = AdminClient.connect(broker.address());
                var producer = KafkaClients.producer(broker.address(), Map.of())) {
            admin.createTopic("jobs", PARTITIONS, 1, Map.of());
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var _ = producer.send(new ProducerRecord<>("jobs", partition, null, new byte[1]));
            }
            producer.flush();
            for (int group = 0; group < GROUPS; group++) {
                admin.alterConfigs(
                        new AlterConfigs.Request(
                                Optional.empty(),
                                Optional.of("g" + group),
                                Map.of("share.auto.offset.reset", Optional.of("earliest"))));
                workers.add(
                        KafkaClients.shareConsumer(
                                broker.address(),
                                Map.of("group.id", "g" + group, "fetch.max.wait.ms", 10_000)));
                workers.getLast().subscribe(List.of("jobs"));
            }

            Set<List<Integer>> delivered = new HashSet<>();
            Await.until(
                    LIMIT,
                    "every record in every group",
                    () -> {
                        for (int group = 0; group < GROUPS; group++) {
                            for (var job : workers.get(group).poll(Duration.ZERO)) {
                                delivered.add(List.of(group, job.partition()));
                            }
                        }
                        return delivered.size() == GROUPS * PARTITIONS;
                    });

            assertThat(broker.process().output()).doesNotContain("memory limit");
        } finally {
            workers.forEach(worker -> worker.close(Duration.ZERO));
        }
    }

    @Test
    @Tag("scaled")
    void aGroupGetsItsLagChartAfterManyActiveTopics() throws Exception {
        try (AdminClient admin = AdminClient.connect(broker.address());
                var kafka = KafkaClients.admin(broker.address())) {
            for (int first = 0; first < TOPICS; first += 20) {
                List<NewTopic> topics =
                        IntStream.range(first, Math.min(TOPICS, first + 20))
                                .mapToObj(number -> new NewTopic("t" + number, 1, (short) 1))
                                .toList();
                kafka.createTopics(topics).all().get();
                try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
                    topics.forEach(topic ->
                            producer.send(new ProducerRecord<>(topic.name(), new byte[1])));
                }
            }
            var ofTopic =
                    new DescribeHistory.Request(
                            false, false, List.of("t" + (TOPICS - 1)), List.of());
            Await.until(
                    LIMIT,
                    "a sample of all topics",
                    () -> {
                        DescribeHistory.Response history = history(admin, ofTopic);
                        return history.incomplete()
                                || history.series().stream()
                                        .flatMap(each -> each.values().stream())
                                        .anyMatch(value -> value > 0);
                    });

            kafka.alterConsumerGroupOffsets(
                            "billing",
                            Map.of(new TopicPartition("t0", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();

            var ofGroup =
                    history(
                            admin,
                            new DescribeHistory.Request(
                                    false, false, List.of(), List.of("billing")));
            assertThat(ofGroup.series().getFirst().values()).contains(1L);
            assertThat(ofGroup.incomplete()).isFalse();
        }
    }

    private static DescribeHistory.Response history(
            AdminClient admin, DescribeHistory.Request request) {
        return new Inspector(admin).history(request).values().iterator().next();
    }
}

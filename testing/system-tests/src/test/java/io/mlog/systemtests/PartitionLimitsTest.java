package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A broker with few file descriptors or little heap for its partitions. */
@Timeout(170)
class PartitionLimitsTest {
    @TempDir private Path folder;

    /** The first case has more partitions than descriptors, and the second only more segments. */
    static List<Arguments> sizes() {
        return List.of(Arguments.of(400, 600, 3), Arguments.of(1_000, 200, 101))
                .subList(0, Scale.of(1, 2));
    }

    /** Each record gets a segment of its own. The last ones are written after a kill -9. */
    @ParameterizedTest
    @MethodSource("sizes")
    @Tag("scaled")
    @Timeout(900)
    void moreFilesThanDescriptorsAreWrittenRecoveredReadAndDeleted(
            int descriptors, int partitions, int records) throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder)) {
            List<String> command = new ArrayList<>(broker.launch().command());
            command.addAll(
                    0, List.of("sh", "-c", "ulimit -n " + descriptors + "; exec \"$@\"", "sh"));
            Launch limited = Launch.of(command.toArray(String[]::new));
            broker.start(limited);
            try (Admin admin = KafkaClients.patientAdmin(broker.address())) {
                NewTopic topic = new NewTopic("many", partitions, (short) 1);
                admin.createTopics(List.of(topic.configs(Map.of("segment.ms", "1")))).all().get();
            }

            for (int round = 0; round < records - 1; round++) {
                write(broker, partitions, round);
            }
            broker.awaitSegmentsWritten();
            broker.kill9();
            try (Stream<Path> files = Files.walk(folder)) {
                assertThat(files.filter(file -> file.toString().endsWith(".log")).count())
                        .isGreaterThanOrEqualTo(partitions * (records - 1L));
            }
            broker.start(limited);
            write(broker, partitions, records - 1);

            var read = KafkaClients.readEverything(broker.address());
            assertThat(read).hasSize(partitions);
            read.forEach((name, values) ->
                    assertThat(values.stream().map(value -> new String(value, UTF_8)))
                            .isEqualTo(
                                    IntStream.range(0, records)
                                            .mapToObj(round -> name.partition() + "/" + round)
                                            .toList()));
            try (Admin admin = KafkaClients.admin(broker.address())) {
                admin.deleteTopics(List.of("many")).all().get();
            }
            assertThat(broker.http("/ready").body().strip()).isEqualTo("ready");
            assertThat(broker.http("/metrics").body())
                    .containsPattern("\nmlog_file_cache_evictions_total [1-9]");
        }
    }

    private static void write(TestBroker broker, int partitions, int round) throws Exception {
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) {
                byte[] value = (partition + "/" + round).getBytes(UTF_8);
                sent.add(producer.send(new ProducerRecord<>("many", partition, null, value)));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
    }

    @Test
    void partitionsBeyondTheMemoryShareAreRejectedWithTheLimitAndTheSetting() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "64m")) {
            broker.start();
            try (Admin admin = KafkaClients.admin(broker.address())) {
                admin.createTopics(List.of(new NewTopic("small", 1, (short) 1))).all().get();
                for (Future<?> rejected :
                        List.of(
                                admin.createTopics(List.of(new NewTopic("large", 6000, (short) 1)))
                                        .all(),
                                admin.createPartitions(
                                                Map.of("small", NewPartitions.increaseTo(6000)))
                                        .all())) {
                    assertThatThrownBy(rejected::get)
                            .hasCauseInstanceOf(PolicyViolationException.class)
                            .hasMessageContainingAll("memory limit of", "MLOG_HEAP");
                }
                assertThat(admin.listTopics().names().get()).containsExactly("small");
            }
        }
    }
}

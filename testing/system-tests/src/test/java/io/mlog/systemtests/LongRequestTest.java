package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests at and beyond {@code max-frame-bytes}. */
class LongRequestTest {
    private static final int MAX_FRAME_BYTES = 300_000;
    private static final int RECORDS = 1_000;

    @TempDir Path folder;

    @Test
    @Timeout(120)
    void aBatchIsSplitAndARecordIsRefusedAtOnce() throws Exception {
        try (TestBroker broker = TestBroker.in(folder.resolve("data"))) {
            broker.flag("--max-frame-bytes", Integer.toString(MAX_FRAME_BYTES))
                    .flag("--max-message-bytes", "200000")
                    .start();
            Map<String, Object> settings =
                    Map.of(
                            "batch.size", 1_000_000,
                            "linger.ms", 60_000,
                            "max.request.size", 10_000_000);
            try (KafkaProducer<byte[], byte[]> producer =
                    KafkaClients.producer(broker.address(), settings)) {
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                for (int i = 0; i < RECORDS; i++) {
                    sent.add(producer.send(record(900)));
                }
                producer.flush();
                for (int i = 0; i < RECORDS; i++) {
                    assertThat(sent.get(i).get().offset()).isEqualTo(i);
                }

                Future<RecordMetadata> large = producer.send(record(2 * MAX_FRAME_BYTES));
                producer.flush();
                assertThatThrownBy(() -> large.get(1, TimeUnit.SECONDS))
                        .hasCauseInstanceOf(RecordTooLargeException.class);
            }
        }
    }

    @Test
    @Timeout(240)
    void aBatchOf100MibIsReplicatedAndServed() throws Exception {
        int batchBytes = 100 << 20;
        int overheadBytes = 74;
        ProducerRecord<byte[], byte[]> record = record(batchBytes - overheadBytes);
        Arrays.fill(record.value(), (byte) 'a');
        try (ClusterProcesses cluster = ClusterProcesses.in(folder, 2)) {
            cluster.node(1)
                    .flag("--max-message-bytes", "" + batchBytes)
                    .environment("MLOG_HEAP", "1g");
            // A follower copies the batch although it would not accept it from a producer.
            cluster.node(2).flag("--max-frame-bytes", "2000000");
            cluster.start();
            String leader = cluster.node(1).address();
            Map<String, Object> settings =
                    Map.of("max.request.size", 2 * batchBytes, "buffer.memory", 2L * batchBytes);
            try (Admin admin = KafkaClients.patientAdmin(leader);
                    var producer = KafkaClients.producer(leader, settings)) {
                NewTopic topic = new NewTopic("t", Map.of(0, List.of(1, 2)));
                admin.createTopics(List.of(topic.configs(Map.of("min.insync.replicas", "2"))))
                        .all()
                        .get();

                assertThat(producer.send(record).get().offset()).isZero();
            }

            assertThat(
                            Arrays.mismatch(
                                    KafkaClients.readAll(leader, "t").getFirst(), record.value()))
                    .isEqualTo(-1);
            Launch consume =
                    Launch.bin(
                            "mlog",
                            "consume",
                            "t",
                            "--from-beginning",
                            "--max-messages=1",
                            "-b",
                            leader);
            Path printed = folder.resolve("printed");
            Commands.runProcess(Duration.ofMinutes(2), consume.env("MLOG_HEAP", "1g").to(printed))
                    .ok();
            assertThat(printed.toFile().length()).isGreaterThan(record.value().length);
        }
    }

    private static ProducerRecord<byte[], byte[]> record(int bytes) {
        return new ProducerRecord<>("t", 0, null, new byte[bytes]);
    }
}

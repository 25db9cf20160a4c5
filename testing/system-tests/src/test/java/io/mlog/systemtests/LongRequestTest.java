package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's producer makes of the answer to a request beyond {@code max-frame-bytes}. */
class LongRequestTest {
    private static final int MAX_FRAME_BYTES = 300_000;
    private static final int RECORDS = 1_000;

    @TempDir Path folder;

    @Test
    @Timeout(120)
    void aBatchIsSplitAndARecordIsRefusedAtOnce() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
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

    private static ProducerRecord<byte[], byte[]> record(int bytes) {
        return new ProducerRecord<>("t", 0, null, new byte[bytes]);
    }
}

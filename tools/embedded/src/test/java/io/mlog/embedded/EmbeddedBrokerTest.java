package io.mlog.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.life.ClusterInMemory;
import io.mlog.fixtures.ProcessStarts;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What needs more than the API of {@code mlog-test} gives; that one's tests have the rest. */
@Tag("long")
class EmbeddedBrokerTest {
    private static final long MOST_BYTES = TestSettings.RESERVE_BYTES + (4L << 20);

    @Test
    void aBrokerRestartsOnItsPortWhileTheJvmStartsProcesses() throws Exception {
        EmbeddedBroker broker =
                new EmbeddedBroker(new ClusterInMemory(), 1, 0, Map.of(), MOST_BYTES);
        int port = broker.start();
        try {
            ProcessStarts.during(
                    200,
                    () -> {
                        broker.stop();
                        assertThat(broker.start()).isEqualTo(port);
                    });
        } finally {
            broker.stop();
        }
    }

    @Test
    void aBrokerWithoutRoomSaysSo() {
        EmbeddedBroker broker =
                new EmbeddedBroker(new ClusterInMemory(), 1, 0, Map.of(), MOST_BYTES);
        int port = broker.start();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers", "127.0.0.1:" + port,
                                "request.timeout.ms", "1000",
                                "delivery.timeout.ms", "1500",
                                "linger.ms", "0"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            assertThat(broker.log()).noneMatch(line -> line.contains("out of space for records"));

            assertThatThrownBy(
                            () -> {
                                while (true) {
                                    producer.send(new ProducerRecord<>("orders", new byte[500_000]))
                                            .get();
                                }
                            })
                    .hasCauseInstanceOf(TimeoutException.class);
            assertThat(broker.log())
                    .last()
                    .asString()
                    .contains("out of space for records", "6 MB", "-Xmx");
        } finally {
            broker.stop();
        }
    }
}

package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mlog.test.MlogBroker;
import io.mlog.test.MlogCluster;
import io.mlog.test.MlogTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

@MlogTest(brokers = 3, topics = "orders")
class FailoverTest {
    @Test
    void goesOnWhenTheLeaderDies(MlogCluster kafka) throws Exception {
        write(kafka, "two apples");
        kafka.leaderOf("orders", 0).kill();
        write(kafka, "a pear");

        assertEquals(List.of("two apples", "a pear"), read(kafka, 2));
    }

    @Test
    void goesOnThroughARollingRestart(MlogCluster kafka) throws Exception {
        for (MlogBroker broker : kafka.brokers()) {
            broker.stop();
            write(kafka, "without " + broker.id());
            broker.restart();
            kafka.awaitInSync();
        }

        assertEquals(List.of("without 1", "without 2", "without 3"), read(kafka, 3));
    }

    private static void write(MlogCluster kafka, String value) throws Exception {
        // Clients older than 3.0 do not enable acks=all and idempotence by default.
        Map<String, Object> settings =
                Map.of("bootstrap.servers", kafka.bootstrapServers(), "enable.idempotence", true);
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    private static List<String> read(MlogCluster kafka, int count) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers", kafka.bootstrapServers(),
                        "group.id", "billing",
                        "auto.offset.reset", "earliest");
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            while (values.size() < count) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }
}

package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mlog.test.MlogBroker;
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

@MlogTest(
        queues = "jobs:workers",
        queueConfigs = {"share.delivery.count.limit=3", "share.retry.backoff.ms=10"})
class JobsTest {
    @Test
    void aJobThatKeepsFailingBecomesADeadLetter(MlogBroker kafka) {
        submit(kafka, "resize", "broken");

        assertEquals(List.of("resize", "broken", "broken", "broken"), work(kafka, 4));
        assertEquals("broken", firstDeadLetter(kafka));
    }

    private static void submit(MlogBroker kafka, String... jobs) {
        try (var producer =
                new KafkaProducer<>(
                        kafka.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (String job : jobs) {
                producer.send(new ProducerRecord<>("jobs", job));
            }
        }
    }

    /** Returns the jobs in the order of their deliveries. */
    private static List<String> work(MlogBroker kafka, int deliveries) {
        List<String> attempts = new ArrayList<>();
        try (Worker worker = new Worker(kafka.clientSettings(), "workers", "jobs")) {
            while (attempts.size() < deliveries) {
                worker.poll(
                        job -> {
                            attempts.add(job);
                            if (job.equals("broken")) {
                                throw new IllegalStateException("cannot process " + job);
                            }
                        });
            }
        }
        return attempts;
    }

    private static String firstDeadLetter(MlogBroker kafka) {
        Map<String, Object> settings = kafka.clientSettings();
        settings.put("group.id", "support");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("dlq.jobs"));
            return consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
        }
    }
}

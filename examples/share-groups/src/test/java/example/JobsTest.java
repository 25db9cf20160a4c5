package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mlog.test.MlogBroker;
import io.mlog.test.MlogTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@MlogTest(topics = "jobs")
class JobsTest {
    @Test
    void aJobThatKeepsFailingBecomesADeadLetter(MlogBroker kafka) {
        submit(kafka, "resize", "broken");

        assertEquals(List.of("resize #1", "broken #1", "broken #2", "broken #3"), work(kafka, 4));
        assertEquals("broken", firstDeadLetter(kafka));
    }

    @BeforeEach
    void configureTheGroup(MlogBroker kafka) throws Exception {
        NewTopic deadLetters =
                new NewTopic("dlq.jobs", 1, (short) 1)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        List<AlterConfigOp> configs =
                List.of(
                        set("share.auto.offset.reset", "earliest"),
                        set("share.delivery.count.limit", "3"),
                        set("errors.deadletterqueue.topic.name", "dlq.jobs"),
                        set("errors.deadletterqueue.copy.record.enable", "true"),
                        set("errors.deadletterqueue.wait.enable", "true"));
        try (Admin admin = Admin.create(kafka.clientSettings())) {
            admin.createTopics(List.of(deadLetters)).all().get();
            ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
            admin.incrementalAlterConfigs(Map.of(group, configs)).all().get();
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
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

    /** Releases a job that fails, so that it is delivered again. Returns the attempts. */
    private static List<String> work(MlogBroker kafka, int deliveries) {
        Map<String, Object> settings = kafka.clientSettings();
        settings.put("group.id", "workers");
        settings.put("share.acknowledgement.mode", "explicit");
        List<String> attempts = new ArrayList<>();
        try (var worker =
                new KafkaShareConsumer<>(
                        settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            while (attempts.size() < deliveries) {
                for (ConsumerRecord<String, String> job : worker.poll(Duration.ofSeconds(1))) {
                    attempts.add(job.value() + " #" + job.deliveryCount().orElseThrow());
                    boolean failed = job.value().equals("broken");
                    worker.acknowledge(
                            job, failed ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
                worker.commitSync();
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

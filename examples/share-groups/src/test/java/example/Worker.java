package example;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Accepts each job that its handler finishes, and releases the others for a retry. */
public final class Worker implements AutoCloseable {
    private final KafkaShareConsumer<String, String> consumer;

    public Worker(Map<String, Object> connection, String group, String topic) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("group.id", group);
        settings.put("share.acknowledgement.mode", "explicit");
        consumer =
                new KafkaShareConsumer<>(
                        settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
    }

    public static void main(String[] args) {
        Map<String, Object> connection = Map.of("bootstrap.servers", "127.0.0.1:9092");
        try (Worker worker = new Worker(connection, "workers", "jobs")) {
            while (true) {
                worker.poll(job -> System.out.println("resizing " + job));
            }
        }
    }

    /** Handles the jobs that arrive within a second. */
    public void poll(Consumer<String> handler) {
        Set<String> seen = new HashSet<>();
        for (ConsumerRecord<String, String> job : consumer.poll(Duration.ofSeconds(1))) {
            // After a leader change, a poll can return a job twice. The first acknowledgement must
            // be sent before the second is made.
            if (!seen.add(job.topic() + " " + job.partition() + " " + job.offset())) {
                consumer.commitAsync();
            }
            AcknowledgeType outcome = AcknowledgeType.ACCEPT;
            try {
                handler.accept(job.value());
            } catch (RuntimeException failure) {
                System.out.println("job " + job.offset() + " failed: " + failure);
                outcome = AcknowledgeType.RELEASE;
            }
            consumer.acknowledge(job, outcome);
        }
        // A job whose acknowledgement fails is delivered again.
        consumer.commitSync();
    }

    @Override
    public void close() {
        consumer.close();
    }
}

package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/** Kafka's share consumer with explicit acknowledgement. One thread. */
final class ShareMember implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(200);

    private final KafkaShareConsumer<byte[], byte[]> consumer;

    /** One delivery of a record. */
    record Delivery(int partition, long offset, int count, String value) {
        static Delivery of(ConsumerRecord<byte[], byte[]> record) {
            return new Delivery(
                    record.partition(),
                    record.offset(),
                    record.deliveryCount().orElseThrow(),
                    Stage.text(record.value()));
        }
    }

    ShareMember(String addresses, String group, String topic, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("group.id", group);
        settings.put("share.acknowledgement.mode", "explicit");
        consumer = KafkaClients.shareConsumer(addresses, settings);
        consumer.subscribe(List.of(topic));
    }

    KafkaShareConsumer<byte[], byte[]> consumer() {
        return consumer;
    }

    /**
     * Takes at least so many deliveries, and returns when the broker has confirmed their outcomes.
     */
    List<Delivery> process(int deliveries, Function<Delivery, AcknowledgeType> outcome) {
        List<Delivery> processed = new ArrayList<>();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (processed.size() < deliveries) {
            assertThat(deadline - System.nanoTime())
                    .as("time left after %s", processed)
                    .isPositive();
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                processed.add(Delivery.of(record));
                consumer.acknowledge(record, outcome.apply(processed.getLast()));
            }
            assertThat(consumer.commitSync().values())
                    .as("errors of the commit")
                    .allMatch(Optional::isEmpty);
        }
        return processed;
    }

    @Override
    public void close() {
        consumer.close();
    }
}

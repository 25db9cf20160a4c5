package io.mlog.systemtests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.JobHistory.Copied;
import io.mlog.systemtests.history.Update;
import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The compacted, tiered and validated topic that the transactions of a {@link CopyJob} also write.
 */
final class CompactedOutput {
    static final String TOPIC = "latest";

    private CompactedOutput() {}

    static ProducerRecord<byte[], byte[]> record(int partition, Update update, SchemaJob schemas) {
        Copied value = update.value();
        return new ProducerRecord<>(
                TOPIC,
                partition,
                update.key().getBytes(UTF_8),
                value == null ? null : schemas.encode(TOPIC, value.bytes()));
    }

    /** Compares each replica with the job's output, because each broker compacts its own log. */
    static List<Violation> judge(
            FaultyCluster cluster, int partition, List<Copied> output, Duration limit) {
        List<Violation> violations = new ArrayList<>();
        for (int node : cluster.nodes()) {
            String name = "%s-%d at %s".formatted(TOPIC, partition, cluster.node(node).address());
            List<Update> log = new ArrayList<>();
            Map<String, Object> settings =
                    Map.of(
                            "isolation.level",
                            "read_committed",
                            "client.rack",
                            "rack-" + node,
                            "fetch.max.wait.ms",
                            10);
            try (var consumer = KafkaClients.consumer(cluster.addresses(), settings)) {
                Await.until(
                        limit,
                        "the compaction of " + name,
                        () -> {
                            log.clear();
                            KafkaClients.readToEnd(
                                    consumer,
                                    List.of(new TopicPartition(TOPIC, partition)),
                                    record -> log.add(update(record)));
                            return log.size() < output.size();
                        });
            }
            System.out.printf(
                    "chaos: compaction kept %,d of %,d records of %s%n",
                    log.size(), output.size(), name);
            Update.compare(name, output, log).ifPresent(violations::add);
        }
        return violations;
    }

    private static Update update(ConsumerRecord<byte[], byte[]> record) {
        return new Update(
                new String(record.key(), UTF_8),
                record.value() == null ? null : Copied.of(SchemaJob.decode(record.value())));
    }
}

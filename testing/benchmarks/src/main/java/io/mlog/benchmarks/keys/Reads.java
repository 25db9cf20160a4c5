package io.mlog.benchmarks.keys;

import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.client.AdminClient;
import io.mlog.client.ConsumedRecord;
import io.mlog.client.KeyClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.IntToLongFunction;

/**
 * Reads random records with mlog's Java client, one at a time. Each method returns the broker's CPU
 * time for one request, in µs.
 */
final class Reads implements AutoCloseable {
    private final Cluster broker;
    private final int requests;
    private final AdminClient admin;
    private final KeyClient keys;
    private final SplittableRandom random = new SplittableRandom(1);

    Reads(Cluster broker, int requests) {
        this.broker = broker;
        this.requests = requests;
        this.admin = AdminClient.connect(broker.addresses());
        this.keys = KeyClient.using(admin);
    }

    double lookUp(KeyedTopic topic) throws IOException {
        return measure(
                topic,
                number ->
                        keys.latest(topic.name(), Bytes.of(KeyedTopic.key(number)))
                                .map(ConsumedRecord::offset)
                                .orElse(-1L));
    }

    double fetch(KeyedTopic topic) throws IOException {
        TopicPartition partition = new TopicPartition(topic.name(), 0);
        return measure(topic, number -> admin.fetch(partition, number).orElseThrow().offset());
    }

    /** {@code offsetOf} reads the record with a key's number. */
    private double measure(KeyedTopic topic, IntToLongFunction offsetOf) throws IOException {
        double before = broker.cpuSeconds();
        for (int i = 0; i < requests; i++) {
            int number = random.nextInt(topic.keys());
            long offset = offsetOf.applyAsLong(number);
            if (offset != number) {
                throw new IOException(
                        "record %d of %s was returned with offset %d"
                                .formatted(number, topic.name(), offset));
            }
        }
        return (broker.cpuSeconds() - before) * 1e6 / requests;
    }

    @Override
    public void close() {
        admin.close();
    }
}

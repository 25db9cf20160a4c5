package io.mlog.client;

import io.mlog.model.KeyHash;
import io.mlog.model.StickyPartitioner;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A topic's partitions as a producer sees them, and the choice among them: by the key's hash as
 * Kafka's clients choose, or, without a key, in turns. Any thread.
 */
final class TopicPartitioner {
    private final String topic;
    private final Function<TopicPartition, PartitionSender> newSender;
    private final StickyPartitioner sticky;
    private volatile List<PartitionSender> known = List.of();
    private volatile long knownAtNanos;

    TopicPartitioner(
            String topic,
            Function<TopicPartition, PartitionSender> newSender,
            StickyPartitioner sticky) {
        this.topic = topic;
        this.newSender = newSender;
        this.sticky = sticky;
    }

    String topic() {
        return topic;
    }

    /** Sets the number of partitions; it never decreases. */
    synchronized void partitions(int count, long nowNanos) {
        List<PartitionSender> grown = new ArrayList<>(known);
        while (grown.size() < count) {
            grown.add(newSender.apply(new TopicPartition(topic, grown.size())));
        }
        known = List.copyOf(grown);
        knownAtNanos = nowNanos;
    }

    long knownAtNanos() {
        return knownAtNanos;
    }

    List<PartitionSender> senders() {
        return known;
    }

    /** The partition for a record. */
    PartitionSender choose(NewRecord record) {
        List<PartitionSender> all = known;
        Bytes key = record.key();
        return key == null
                ? all.get(sticky.choose(1, record.sizeBytes(), all.size()))
                : all.get(KeyHash.partition(key.toByteArray(), all.size()));
    }
}

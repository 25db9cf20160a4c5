package io.mlog.client;

import io.mlog.model.KeyHash;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A topic's partitions as a producer sees them, and the choice among them: by the key's hash as
 * Kafka's clients choose, or, without a key, one partition until its batch is full and then the
 * next. Any thread.
 */
final class TopicPartitioner {
    private final String topic;
    private final Function<TopicPartition, PartitionSender> newSender;
    private final AtomicInteger sticky;
    private volatile List<PartitionSender> known = List.of();
    private volatile long knownAtNanos;

    TopicPartitioner(
            String topic, Function<TopicPartition, PartitionSender> newSender, int firstSticky) {
        this.topic = topic;
        this.newSender = newSender;
        this.sticky = new AtomicInteger(firstSticky);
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
                ? all.get(Math.floorMod(sticky.get(), all.size()))
                : all.get(KeyHash.partition(key.toByteArray(), all.size()));
    }

    /** The batch of records without keys is full: the next one goes to the next partition. */
    void moveOn() {
        sticky.incrementAndGet();
    }
}

package io.mlog.cli.bench;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One consumer of the run's group, on its own thread. */
final class GroupMember implements ConsumerRebalanceListener, AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The time for leaving the group, which does not matter for the result. */
    private static final Duration CLOSE = Duration.ofSeconds(2);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Tally tally;
    private final Thread thread;

    /** Number of assigned partitions; -1 until this member has joined. */
    private volatile int assigned = -1;

    /** Subscribes and starts to read. */
    GroupMember(Map<String, String> properties, String topic, Tally tally) {
        this.tally = tally;
        this.consumer =
                new KafkaConsumer<>(
                        new HashMap<>(properties),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        this.thread = Thread.ofPlatform().daemon().name("bench-consumer").start(() -> run(topic));
    }

    private void run(String topic) {
        try {
            consumer.subscribe(List.of(topic), this);
            while (true) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                long nanos = System.nanoTime();
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    tally.received(record.partition(), record.offset(), record.value(), nanos);
                }
            }
        } catch (WakeupException closed) {
            // The run has ended.
        } catch (RuntimeException e) {
            tally.abort(e);
        } finally {
            consumer.close(CloseOptions.timeout(CLOSE));
        }
    }

    /** Continues where the partition's last reader stopped, whatever that one has committed. */
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            if (partition.partition() < tally.partitions().size()) {
                consumer.seek(
                        partition, tally.partitions().get(partition.partition()).nextOffset());
            }
        }
        assigned = consumer.assignment().size();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        assigned = consumer.assignment().size() - partitions.size();
    }

    int assigned() {
        return assigned;
    }

    /** Starts to leave the group. Does not wait. */
    void stop() {
        consumer.wakeup();
    }

    @Override
    public void close() {
        try {
            thread.join(CLOSE.multipliedBy(2));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

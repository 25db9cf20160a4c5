package io.mlog.cli.bench;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends keyed records to the partitions in turn, on its own thread. Each record has a time at which
 * it is due. Its latency counts from that time, so a stall also counts for the records that could
 * not be sent during the stall.
 */
final class PacedProducer implements AutoCloseable {
    /** The values are random, so compression does not flatter the result. */
    private static final int RANDOM_BYTES = 1 << 20;

    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;
    private final Load load;
    private final Tally tally;
    private final BenchKeys keys;
    private final byte[] random;
    private @Nullable Thread thread;
    private volatile boolean stopped;

    PacedProducer(
            Map<String, String> properties, String topic, BenchKeys keys, Load load, Tally tally) {
        this.keys = keys;
        this.topic = topic;
        this.load = load;
        this.tally = tally;
        this.random = new byte[RANDOM_BYTES + load.recordBytes()];
        new SplittableRandom().nextBytes(random);
        this.producer =
                new KafkaProducer<>(
                        new HashMap<>(properties),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
    }

    /** Fetches the metadata, so that the first record does not wait for it. */
    void connect() {
        producer.partitionsFor(topic);
    }

    void start(long startNanos) {
        thread = Thread.ofPlatform().daemon().name("bench-producer").start(() -> run(startNanos));
    }

    private void run(long startNanos) {
        SplittableRandom positions = new SplittableRandom();
        byte[] value = new byte[load.recordBytes()];
        try {
            for (long index = 0; !stopped && tally.abortedBy() == null; index++) {
                long dueNanos = load.rate() == 0 ? System.nanoTime() : await(startNanos, index);
                if (!stopped) {
                    System.arraycopy(
                            random, positions.nextInt(RANDOM_BYTES), value, 0, value.length);
                    send(index, value, dueNanos);
                }
            }
        } catch (RuntimeException e) {
            tally.abort(e);
        }
    }

    /** Waits until the record with this index is due, and returns that time. */
    private long await(long startNanos, long index) {
        long dueNanos = startNanos + (long) (index * 1e9 / load.rate());
        for (long left = dueNanos - System.nanoTime();
                left > 0 && !stopped;
                left = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return dueNanos;
    }

    /** The producer copies the value before {@code send} returns, so the array can be reused. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback receives the result.
    private void send(long index, byte[] value, long dueNanos) {
        int partition = (int) (index % tally.partitions().size());
        long number = index / tally.partitions().size();
        byte[] key = keys.next(partition);
        tally.stamp(value, number, dueNanos);
        tally.sent.increment();
        producer.send(
                new ProducerRecord<>(topic, partition, key, value),
                (_, failure) -> {
                    if (failure == null) {
                        tally.acknowledged(partition, number, dueNanos);
                    } else if (failure instanceof RetriableException) {
                        tally.failed(failure);
                    } else {
                        tally.abort(failure);
                    }
                });
    }

    /** Sends no further records. Does not wait. */
    void stop() {
        stopped = true;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /** Whether the producer has stopped, and every record is acknowledged or has failed. */
    boolean isFinished() {
        return (thread == null || !thread.isAlive())
                && tally.acknowledged.sum() + tally.failed.sum() >= tally.sent.sum();
    }

    @Override
    public void close() {
        stop();
        producer.close(Duration.ZERO);
    }
}

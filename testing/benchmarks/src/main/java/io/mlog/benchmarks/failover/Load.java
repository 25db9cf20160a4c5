package io.mlog.benchmarks.failover;

import io.mlog.benchmarks.brokers.Cluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's producer with its defaults (acks=all, idempotent), which writes records of 100 bytes at a
 * fixed rate, to the partitions in turn.
 */
final class Load implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int RECORD_BYTES = 100;

    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;
    private final AtomicReferenceArray<@Nullable Next> next;
    private final long everyNanos;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong longestWaitNanos = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Thread thread;
    private volatile boolean stopping;

    /** The first acknowledgement of a record of at least this number. */
    private record Next(long fromNumber, CompletableFuture<Long> atNanos) {}

    /** Starts writing. */
    Load(Cluster cluster, String topic, int partitions, int perSecond) {
        this.topic = topic;
        this.next = new AtomicReferenceArray<>(partitions);
        this.everyNanos = 1_000_000_000L / perSecond;
        this.producer = cluster.producer("acks=all");
        this.thread = Thread.ofPlatform().daemon().name("load").start(this::write);
    }

    private void write() {
        byte[] value = new byte[RECORD_BYTES];
        long due = System.nanoTime();
        while (!stopping) {
            long number = sent.getAndIncrement();
            int partition = (int) (number % next.length());
            long sentNanos = System.nanoTime();
            producer.send(
                    new ProducerRecord<>(topic, partition, null, value),
                    (metadata, failure) -> settled(partition, number, sentNanos, failure));
            due = Math.max(due + everyNanos, System.nanoTime() - 100 * everyNanos);
            LockSupport.parkNanos(due - System.nanoTime());
        }
    }

    private void settled(int partition, long number, long sentNanos, @Nullable Exception failure) {
        if (failure != null) {
            failed.incrementAndGet();
            return;
        }
        long now = System.nanoTime();
        longestWaitNanos.accumulateAndGet(now - sentNanos, Math::max);
        Next awaited = next.get(partition);
        if (awaited != null && number >= awaited.fromNumber) {
            awaited.atNanos.complete(now);
        }
    }

    /** When the first record of the partition is acknowledged that is not yet sent. */
    long nextAcknowledged(int partition) throws InterruptedException {
        Next asked = new Next(sent.get(), new CompletableFuture<>());
        next.set(partition, asked);
        try {
            return asked.atNanos.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("nothing is acknowledged within " + LIMIT, e);
        }
    }

    /** Waits until every partition takes records. */
    void awaitProgress() throws InterruptedException {
        for (int partition = 0; partition < next.length(); partition++) {
            nextAcknowledged(partition);
        }
        if (failed.get() > 0) {
            throw new IllegalStateException(failed + " records were not acknowledged");
        }
    }

    /** The longest wait for an acknowledgement since the last call, including pending records. */
    double takeLongestWaitMs() throws InterruptedException {
        awaitProgress();
        return longestWaitNanos.getAndSet(0) / 1e6;
    }

    @Override
    public void close() {
        stopping = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.close(Duration.ZERO);
    }
}

package io.mlog.benchmarks;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the partitions of a topic in turn with Kafka's producer, and records latencies to the
 * microsecond. A latency counts from when the record was due, so that a pause counts for every
 * record that it delayed.
 */
public final class InTurnProducer {

    private final long perSecond;
    private final int[] latencyMicros;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    public InTurnProducer(int records, long perSecond) {
        this.perSecond = perSecond;
        this.latencyMicros = new int[records];
    }

    /** Returns the seconds until all were acknowledged. */
    public double write(
            KafkaProducer<byte[], byte[]> producer, String topic, int partitions, byte[] value) {
        producer.partitionsFor(topic); // asks for the metadata before the clock runs
        long begun = System.nanoTime();
        for (int number = 0; number < latencyMicros.length && failure.get() == null; number++) {
            long due = awaitTurn(begun, number);
            int index = number;
            producer.send(
                    new ProducerRecord<>(topic, number % partitions, null, value),
                    (metadata, refused) -> settled(index, due, refused));
        }
        producer.flush();
        double seconds = (System.nanoTime() - begun) / 1e9;
        Exception first = failure.get();
        if (first != null) {
            throw new IllegalStateException("a record was not acknowledged", first);
        }
        return seconds;
    }

    public IntStream latenciesMicros() {
        return Arrays.stream(latencyMicros);
    }

    /** Waits until the record is due and answers when that was. */
    private long awaitTurn(long begun, int number) {
        if (perSecond == 0) {
            return System.nanoTime();
        }
        long due = begun + number * 1_000_000_000L / perSecond;
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return due;
    }

    private void settled(int index, long due, @Nullable Exception refused) {
        if (refused != null) {
            failure.compareAndSet(null, refused);
        }
        latencyMicros[index] = (int) ((System.nanoTime() - due) / 1000);
    }

    public static double percentileMs(int[] sortedMicros, double percent) {
        return sortedMicros[(int) ((sortedMicros.length - 1L) * percent / 100)] / 1000.0;
    }
}

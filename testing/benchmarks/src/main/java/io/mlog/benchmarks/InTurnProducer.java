package io.mlog.benchmarks;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * A program: Kafka's Java producer writes to the partitions of a topic in turn, and tells latencies
 * to the microsecond. Kafka's ProducerPerformance does neither. A latency counts from when the
 * record was due, so that a pause counts for every record it delayed. At a fixed rate the first
 * {@value #WARMING_PERCENT} % do not count: they wait for this program's own compiler. With a
 * {@code transactional.id} every ten records are a transaction, and their latency is the time from
 * its begin to its commit.
 *
 * <p>Arguments: topic, partitions, records, bytes of a record, records a second (0 for as fast as
 * it goes), then the producer's settings as name=value.
 */
public final class InTurnProducer {
    private static final int TRANSACTION_RECORDS = 10;
    private static final int WARMING_PERCENT = 30;

    private final long perSecond;
    private final int[] latencyMicros;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    public InTurnProducer(int records, long perSecond) {
        this.perSecond = perSecond;
        this.latencyMicros = new int[records];
    }

    public static void main(String[] arguments) {
        InTurnProducer writer =
                new InTurnProducer(Integer.parseInt(arguments[2]), Long.parseLong(arguments[4]));
        byte[] value = new byte[Integer.parseInt(arguments[3])];
        new Random(1).nextBytes(value);
        Map<String, Object> settings = settings(Arrays.copyOfRange(arguments, 5, arguments.length));
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            int partitions = Integer.parseInt(arguments[1]);
            if (settings.containsKey("transactional.id")) {
                writer.transact(producer, arguments[0], partitions, value);
            } else {
                writer.print(writer.write(producer, arguments[0], partitions, value));
            }
        }
    }

    /** Of words like name=value. */
    static Map<String, Object> settings(String... words) {
        Map<String, Object> settings = new HashMap<>();
        for (String setting : words) {
            String[] parts = setting.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return settings;
    }

    private void transact(
            KafkaProducer<byte[], byte[]> producer, String topic, int partitions, byte[] value) {
        producer.initTransactions();
        producer.partitionsFor(topic);
        long begun = System.nanoTime();
        for (int first = 0; first < latencyMicros.length; first += TRANSACTION_RECORDS) {
            int end = Math.min(first + TRANSACTION_RECORDS, latencyMicros.length);
            long due = awaitTurn(begun, first);
            producer.beginTransaction();
            for (int number = first; number < end; number++) {
                producer.send(new ProducerRecord<>(topic, number % partitions, null, value));
            }
            producer.commitTransaction();
            Arrays.fill(latencyMicros, first, end, (int) ((System.nanoTime() - due) / 1000));
        }
        print((System.nanoTime() - begun) / 1e9);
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

    private void print(double seconds) {
        int[] counted =
                latenciesMicros()
                        .skip(
                                perSecond == 0
                                        ? 0
                                        : (long) latencyMicros.length * WARMING_PERCENT / 100)
                        .sorted()
                        .toArray();
        System.out.printf(
                Locale.ROOT,
                "%d records sent, %.1f records/sec, %.3f ms max latency, %.3f ms 50th, %.3f ms 99th%n",
                latencyMicros.length,
                latencyMicros.length / seconds,
                percentileMs(counted, 100),
                percentileMs(counted, 50),
                percentileMs(counted, 99));
    }

    public static double percentileMs(int[] sortedMicros, int percent) {
        return sortedMicros[(int) ((sortedMicros.length - 1L) * percent / 100)] / 1000.0;
    }
}

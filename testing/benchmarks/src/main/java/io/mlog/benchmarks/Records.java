package io.mlog.benchmarks;

import java.util.Random;

/**
 * The records that one producer writes.
 *
 * @param perSecond the fixed rate, or 0 for the maximum
 * @param settings the producer's settings as name=value, separated by spaces
 */
public record Records(
        String topic, int partitions, int count, int bytes, int perSecond, String settings) {
    public static final Records LARGE =
            new Records("large", 1, 1_000_000, 1024, 0, "acks=all batch.size=65536 linger.ms=5");
    public static final Records SINGLE =
            new Records("single", 1, 200_000, 100, 0, "acks=1 batch.size=0 linger.ms=0");
    public static final Records STEADY =
            new Records("steady", 1, 20_000, 1024, 2_000, "acks=all linger.ms=0");

    public Records scaled(double factor) {
        return new Records(
                topic, partitions, Math.max(1, (int) (count * factor)), bytes, perSecond, settings);
    }

    public byte[] value() {
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        return value;
    }
}

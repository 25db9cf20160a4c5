package io.mlog.model;

import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * The values of the topic config {@code key.partitioner}, and the partition that each gives a key.
 * An empty key is hashed like any other key. A record without a key may be in any partition.
 *
 * @hidden For mlog's own modules.
 */
public enum KeyPartitioner {
    /** The broker accepts a key in every partition. mlog's producers use murmur2. */
    ANY,
    /** The default of Kafka's Java client. */
    MURMUR2,
    /** The default of librdkafka: the unsigned CRC-32 of the key, modulo the partition count. */
    CRC32;

    /** The partitioner with this config value; {@link #ANY} for a value that is not known. */
    public static KeyPartitioner of(String configValue) {
        return switch (configValue) {
            case "murmur2" -> MURMUR2;
            case "crc32" -> CRC32;
            default -> ANY;
        };
    }

    /** The value as it is written in the topic config. */
    public String configValue() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The partition of {@code key} in a topic with this many partitions. */
    public int partition(byte[] key, int partitions) {
        return this == CRC32
                ? partition(ByteBuffer.wrap(key), partitions)
                : KeyHash.partition(key, partitions);
    }

    /** The partition of the remaining bytes of {@code key}. The buffer's position is kept. */
    public int partition(ByteBuffer key, int partitions) {
        KeyPlacement placement = new KeyPlacement(this, partitions);
        placement.begin(key.remaining());
        placement.accept(key.duplicate());
        return placement.partition();
    }
}

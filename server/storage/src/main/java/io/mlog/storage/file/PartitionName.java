package io.mlog.storage.file;

import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A partition by name and topic id, as the files of a data directory store it. Big-endian:
 *
 * <pre>
 * 0 16 topic id
 * 16 4 partition
 * 20 2 length of the topic's name in bytes
 * 22 - the topic's name in UTF-8
 * </pre>
 */
public record PartitionName(TopicPartition topicPartition, TopicId topicId) {
    /** The file that names the partition of a directory. */
    public static final String FILE = "partition.metadata";

    private static final int FIXED_BYTES = 22;

    public int sizeBytes() {
        return FIXED_BYTES + topic().length;
    }

    public ByteBuffer encode() {
        ByteBuffer body = ByteBuffer.allocate(sizeBytes());
        put(body);
        return body.flip();
    }

    public void put(ByteBuffer target) {
        byte[] topic = topic();
        target.putLong(topicId.mostSignificantBits()).putLong(topicId.leastSignificantBits());
        target.putInt(topicPartition.partition()).putShort((short) topic.length).put(topic);
    }

    /**
     * Reads what {@link #put} wrote.
     *
     * @throws IllegalArgumentException when it is not that
     */
    public static PartitionName take(ByteBuffer source) {
        if (source.remaining() < FIXED_BYTES) {
            throw new IllegalArgumentException(
                    "a partition name needs 22 bytes, found " + source.remaining());
        }
        TopicId id = new TopicId(source.getLong(), source.getLong());
        int partition = source.getInt();
        int length = source.getShort();
        if (length < 1 || length > source.remaining()) {
            throw new IllegalArgumentException(
                    "the topic name has length "
                            + length
                            + ", with only "
                            + Plural.of(source.remaining(), "byte")
                            + " remaining");
        }
        byte[] topic = new byte[length];
        source.get(topic);
        String name = new String(topic, StandardCharsets.UTF_8);
        return new PartitionName(new TopicPartition(name, partition), id);
    }

    private byte[] topic() {
        return topicPartition.topic().getBytes(StandardCharsets.UTF_8);
    }

    // Written out for the same reason as TopicPartition's.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PartitionName name
                && topicPartition.equals(name.topicPartition)
                && topicId.equals(name.topicId);
    }

    @Override
    public int hashCode() {
        return topicPartition.hashCode() + topicId.hashCode();
    }
}

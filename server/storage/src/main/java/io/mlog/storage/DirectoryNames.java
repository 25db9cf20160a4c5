package io.mlog.storage;

import io.mlog.model.TopicId;
import io.mlog.storage.file.PartitionName;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The two names that a partition's directory can have. Names are compared as strings, because
 * {@link Path} ignores letter case on Windows.
 */
final class DirectoryNames {
    /** Leaves room for the topic ID and the partition in a file name of 255 bytes. */
    private static final int MAX_TOPIC_CHARS = 200;

    private DirectoryNames() {}

    /** {@code TOPIC-PARTITION}. */
    static String plain(PartitionName name) {
        return name.topicPartition().toString();
    }

    /**
     * {@code TOPIC+ID-PARTITION}, for the topic {@code orders} if the file system ignores letter
     * case and {@code Orders} has the plain name. No topic name contains a plus sign.
     */
    static String qualified(PartitionName name) {
        String topic = name.topicPartition().topic();
        TopicId id = name.topicId();
        return topic.substring(0, Math.min(topic.length(), MAX_TOPIC_CHARS))
                + "+"
                + new UUID(id.mostSignificantBits(), id.leastSignificantBits())
                + "-"
                + name.topicPartition().partition();
    }

    static boolean isPlain(Path directory, PartitionName name) {
        return plain(name).equals(String.valueOf(directory.getFileName()));
    }

    /** Whether the directory has either name of the partition. */
    static boolean matches(Path directory, PartitionName name) {
        String actual = String.valueOf(directory.getFileName());
        return actual.equals(actual.contains("+") ? qualified(name) : plain(name));
    }
}

package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;

/**
 * Records that clients no longer see, and that can come back as a topic with this ID.
 *
 * @param name the name of the topic that had the records
 * @param index the metadata index of the change that removed the records
 * @param sinceMs the start of the period for which the entry is kept; {@link #UNDATED} until the
 *     controller has recorded it
 * @param configs the topic's own configs before the change
 * @param partitions the topic's partitions before the change
 * @param remote the kept parts in the remote store, by partition
 */
public record KeptTopic(
        TopicId id,
        String name,
        Cause cause,
        long index,
        long sinceMs,
        Map<String, String> configs,
        List<PartitionImage> partitions,
        Map<Integer, RemoteLog> remote) {
    public static final long UNDATED = 0;

    /** The change that removed the records. */
    public sealed interface Cause {}

    /** The topic was deleted. The entry has the topic's ID. */
    public record Deletion() implements Cause {}

    /**
     * The retention of a topic was shortened. The entry has an ID of its own, and collects the
     * records that the former limits would have kept.
     *
     * @param floors by partition, the offset below which records were deleted for good. Followers
     *     see only their leader's log start offset, and not why it has moved.
     */
    public record Retention(TopicId source, RetentionPolicy former, Map<Integer, Long> floors)
            implements Cause {
        public Retention {
            floors = Map.copyOf(floors);
        }

        public Retention(TopicId source, RetentionPolicy former) {
            this(source, former, Map.of());
        }

        public long floor(int partition) {
            return floors.getOrDefault(partition, 0L);
        }

        public Retention withFormer(RetentionPolicy other) {
            return new Retention(source, other, floors);
        }
    }

    public KeptTopic {
        configs = Map.copyOf(configs);
        partitions = List.copyOf(partitions);
        remote = Map.copyOf(remote);
    }

    /** The ID of the topic that had the records. */
    public TopicId source() {
        return cause instanceof Retention retention ? retention.source() : id;
    }

    /** The highest leader epoch before the change. A later deletion has a higher one. */
    public int lastEpoch() {
        return partitions.stream().mapToInt(PartitionImage::leaderEpoch).max().orElse(0);
    }

    /** When the entry expires. An undated entry counts from {@code nowMs}. */
    public long untilMs(long windowMs, long nowMs) {
        return (sinceMs == UNDATED ? nowMs : sinceMs) + windowMs;
    }

    public KeptTopic since(long timeMs) {
        return new KeptTopic(id, name, cause, index, timeMs, configs, partitions, remote);
    }

    /** The entry after another change, with which its period starts again. */
    public KeptTopic renewed(long newIndex) {
        return new KeptTopic(id, name, cause, newIndex, UNDATED, configs, partitions, remote);
    }

    public KeptTopic named(String other) {
        return new KeptTopic(id, other, cause, index, sinceMs, configs, partitions, remote);
    }

    public KeptTopic withCause(Cause other) {
        return new KeptTopic(id, name, other, index, sinceMs, configs, partitions, remote);
    }

    public KeptTopic withConfigs(Map<String, String> other) {
        return new KeptTopic(id, name, cause, index, sinceMs, other, partitions, remote);
    }

    public KeptTopic withRemote(Map<Integer, RemoteLog> logs) {
        return new KeptTopic(id, name, cause, index, sinceMs, configs, partitions, logs);
    }
}

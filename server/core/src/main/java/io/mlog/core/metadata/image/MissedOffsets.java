package io.mlog.core.metadata.image;

import io.mlog.model.TopicPartition;
import java.util.Map;

/** An inclusive range of offsets that were deleted before a share group had finished them. */
public record MissedOffsets(TopicPartition partition, long firstOffset, long lastOffset) {
    private static final int MAX_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 512;

    /** Whether a map by group, which has about 2,000 entries at most, can take another one. */
    public static boolean hasRoom(Map<String, MissedOffsets> byGroup) {
        return byGroup.keySet().stream().mapToLong(group -> ENTRY_BYTES + group.length()).sum()
                < MAX_BYTES;
    }

    @Override
    public String toString() {
        return "offsets " + firstOffset + " to " + lastOffset + " of " + partition;
    }
}

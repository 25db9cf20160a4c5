package io.mlog.links.copy;

import io.mlog.core.metadata.image.Link;
import io.mlog.model.TopicPartition;

/** Reports whether any group still needs the records that a source has deleted. */
public interface Readers {
    /**
     * Whether all groups of the source are known, at least one has committed in the partition, and
     * every group that has done so is at or after {@code offset}. Blocks, and throws an
     * MlogException if a later call may know more.
     *
     * @param sinceMs the offsets must have been read after this time of the monotonic clock
     */
    boolean arePast(Link link, TopicPartition partition, long offset, long sinceMs);
}

package io.mlog.groups.embed;

import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;

/**
 * What the group coordinator needs from the whole cluster for share groups. Any thread. The first
 * call of {@link #persister} or {@link #endOffsets} may block while it starts that feature, so the
 * coordinator makes it only for a share group.
 */
public interface ShareStorage {

    /** Why the caller may not add the topic to the group; empty if allowed. Starts nothing. */
    default Optional<String> denialOfNewTopic(Caller caller, String group, String topic) {
        return Optional.empty();
    }

    /** Reaches the stored state on any broker, and retries while it is unavailable. */
    Persister persister();

    /** Finds the high watermarks of partitions on any broker. */
    PartitionMetadataClient endOffsets();

    /** The offsets that restores have skipped. Called only after {@link #endOffsets}. */
    default List<OffsetGap> gaps(TopicPartition partition) {
        return List.of();
    }
}

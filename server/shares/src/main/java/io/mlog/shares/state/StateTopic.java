package io.mlog.shares.state;

import io.mlog.model.InternalTopics;
import io.mlog.services.NewTopic;
import java.util.List;
import java.util.Map;

/**
 * The topic that stores the state of share groups, in Kafka's format. It is not compacted: the
 * coordinator writes snapshots, and deletes the records before the oldest one that it needs.
 */
public final class StateTopic {
    /** Kafka has 50. The number decides where a key is stored, so it never changes. */
    static final int PARTITIONS = 8;

    private static final int SEGMENT_BYTES = 16 << 20;

    /** The coordinator writes the snapshots of all idle keys of a partition as one batch. */
    private static final int MAX_BATCH_BYTES = 8 << 20;

    private StateTopic() {}

    /** How the topic is created. */
    public static NewTopic with(int replicas) {
        return new NewTopic(
                InternalTopics.SHARE_GROUP_STATE,
                PARTITIONS,
                replicas,
                List.of(),
                Map.of(
                        "cleanup.policy", "delete",
                        "compression.type", "producer",
                        "retention.ms", "-1",
                        "retention.bytes", "-1",
                        "max.message.bytes", Integer.toString(MAX_BATCH_BYTES),
                        "segment.bytes", Integer.toString(SEGMENT_BYTES)));
    }
}

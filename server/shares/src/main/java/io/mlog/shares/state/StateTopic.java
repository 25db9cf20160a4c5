package io.mlog.shares.state;

import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import io.mlog.services.NewTopic;
import java.util.List;

/**
 * The topic that stores the state of share groups, in Kafka's format. It is not compacted: the
 * coordinator writes snapshots, and deletes the records before the oldest one that it needs.
 */
public final class StateTopic {
    /** Kafka has 50. The number decides where a key is stored, so it never changes. */
    static final int PARTITIONS = InternalTopic.SHARE_GROUP_STATE.partitions();

    private StateTopic() {}

    /** How the topic is created. */
    public static NewTopic with(int replicas) {
        return new NewTopic(
                InternalTopics.SHARE_GROUP_STATE,
                PARTITIONS,
                replicas,
                List.of(),
                InternalTopic.SHARE_GROUP_STATE.configs());
    }
}

package io.mlog.shares.state;

import io.mlog.model.InternalTopic;

/**
 * The topic that stores the state of share groups, in Kafka's format. It is not compacted: the
 * coordinator writes snapshots, and deletes the records before the oldest one that it needs.
 */
final class StateTopic {
    /** Kafka has 50. The number decides where a key is stored, so it never changes. */
    static final int PARTITIONS = InternalTopic.SHARE_GROUP_STATE.partitions();

    private StateTopic() {}
}

package io.mlog.partitions.keys;

import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.concurrent.CompletableFuture;

/** Finds out whether a leader has been replaced without having noticed it yet. */
public interface LeadershipCheck {
    /**
     * Completes if the partition still had this leader epoch at some moment after the call, and
     * otherwise fails with NOT_LEADER. Any thread; does not block.
     */
    CompletableFuture<Void> confirm(TopicIdPartition id, TopicPartition name, int leaderEpoch);
}

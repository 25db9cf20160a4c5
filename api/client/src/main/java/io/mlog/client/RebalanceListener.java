package io.mlog.client;

import io.mlog.model.TopicPartition;
import java.util.Set;

/**
 * Called when partitions are assigned to a group member or revoked from it. Every method is called
 * during a poll, on the polling thread, and may use the consumer.
 */
public interface RebalanceListener {
    /** A listener that does nothing. */
    RebalanceListener NONE = new RebalanceListener() {};

    /** Called when partitions have been assigned to this member. */
    default void assigned(Set<TopicPartition> partitions) {}

    /**
     * Called before partitions are reassigned to another member. Finish processing their records
     * here. When this method returns, the consumer commits the records returned by earlier polls.
     */
    default void revoked(Set<TopicPartition> partitions) {}

    /**
     * Called when the consumer has lost its group membership, for example after a long pause.
     * Another member may already be reading the partitions, and their offsets can no longer be
     * committed.
     */
    default void lost(Set<TopicPartition> partitions) {}
}

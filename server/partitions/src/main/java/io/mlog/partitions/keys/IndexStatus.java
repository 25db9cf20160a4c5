package io.mlog.partitions.keys;

import io.mlog.model.TopicPartition;

/**
 * The key index of one replica, for metrics and findings.
 *
 * @param incompleteMs for how long the index has been incomplete; -1 if it is complete
 * @param misplacedRecords in the runs
 * @param problem why the last attempt to write a run failed; empty if it did not
 */
public record IndexStatus(
        TopicPartition partition,
        boolean leads,
        int runs,
        long sizeBytes,
        long incompleteMs,
        long misplacedRecords,
        String problem) {
    public boolean isComplete() {
        return incompleteMs < 0;
    }
}

package io.mlog.storage.recovery;

import io.mlog.model.TopicId;

/**
 * The part of a log that the next start may rely on.
 *
 * @param topicId of the log's topic
 * @param durable position up to which everything is fsynced and checked
 * @param logStartOffset first offset still readable
 */
public record RecoveryPoint(TopicId topicId, LogPosition durable, long logStartOffset) {
    /** Whether the log had no records at this point: its only segment began where it ended. */
    boolean isEmptyThere() {
        return durable.position() == 0
                && durable.segmentBase() == durable.offset()
                && durable.offset() == logStartOffset;
    }
}

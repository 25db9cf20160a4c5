package io.mlog.shares.deadletter;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * Records of one partition that a share group has given up.
 *
 * @param topic the dead-letter topic
 * @param copy whether the dead letters have the keys and values of the records
 * @param copyHeaders whether a copied record also keeps its headers
 * @param waits whether a write fails instead of leaving out a key and a value that are too large
 * @param ranges ascending; not empty
 */
public record DeadLetters(
        String group,
        TopicPartition source,
        TopicId sourceId,
        String topic,
        boolean copy,
        boolean copyHeaders,
        boolean waits,
        List<Range> ranges) {

    /** Offsets with the same delivery count, and the same reason for giving them up. */
    public record Range(long firstOffset, long lastOffset, int deliveryCount, String reason) {
        /** The part from that offset on. */
        public Range from(long offset) {
            return new Range(offset, lastOffset, deliveryCount, reason);
        }
    }
}

package io.mlog.client;

import io.mlog.model.TopicPartition;

/**
 * The partition and offset of an acknowledged record.
 *
 * @param offset the record's offset, or {@link #UNKNOWN_OFFSET} with acks NONE, because the broker
 *     then sends no response
 */
public record Acknowledged(TopicPartition partition, long offset) {
    /** The value of {@code offset} when the offset is unknown. */
    public static final long UNKNOWN_OFFSET = -1;
}

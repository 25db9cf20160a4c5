package io.mlog.client;

import io.mlog.model.Acks;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.MlogException;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;

/**
 * What a producer checks before it sends a record with a condition or an ID.
 *
 * <p>A broker of release 0.4.0 would ignore the headers and store the record. A topic has a
 * partitioner only after every broker was upgraded, and its leaders then reject a header that the
 * topic's configs do not enable.
 *
 * @hidden For mlog's own modules.
 */
public final class AppendChecks {
    private AppendChecks() {}

    /** Whether the record has a condition or an ID. */
    public static boolean areNeededBy(NewRecord record) {
        if (record.headers().isEmpty()) {
            return false;
        }
        for (RecordHeader header : record.headers()) {
            if (AppendHeaders.contains(header.key())) {
                return true;
            }
        }
        return false;
    }

    /** Throws if the record has a condition or an ID that its leader may not honor. */
    public static void require(
            NewRecord record, String topic, KeyPartitioner partitioner, Acks acks) {
        if (!areNeededBy(record)) {
            return;
        }
        if (partitioner == KeyPartitioner.ANY) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "topic %1$s does not check conditions or IDs, so the record was not sent: run 'mlog topic alter %1$s --keyed'"
                            .formatted(topic));
        }
        if (record.key() == null) {
            throw new MlogException(
                    ErrorCode.INVALID_RECORD, "a record with a condition or an ID needs a key");
        }
        if (acks != Acks.ALL) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUIRED_ACKS,
                    "a record with a condition or an ID needs acks=all");
        }
    }
}

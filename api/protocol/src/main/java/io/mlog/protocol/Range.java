package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks of field values for the constructors of requests. */
final class Range {
    /** Longest wait that a request may have: a day. */
    static final int MAX_WAIT_MS = 86_400_000;

    /** Longest list in a request that does work for each element. */
    static final int MAX_ELEMENTS = 10_000;

    private Range() {}

    static void checkSize(String field, List<?> list) {
        if (list.size() > MAX_ELEMENTS) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "field '%s' has %s elements, but may have at most %s"
                            .formatted(field, list.size(), MAX_ELEMENTS));
        }
    }

    /** Limits the number of partitions, and rejects a repeated one. */
    static void checkPartitions(List<TopicPartition> partitions) {
        checkSize("partitions", partitions);
        Set<TopicPartition> seen = new HashSet<>();
        for (TopicPartition each : partitions) {
            if (!seen.add(each)) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST, "field 'partitions' names " + each + " twice");
            }
        }
    }

    static void check(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "field '"
                            + field
                            + "' is "
                            + value
                            + ", but must be between "
                            + min
                            + " and "
                            + max);
        }
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new MlogException(ErrorCode.INVALID_REQUEST, otherwise);
        }
    }
}

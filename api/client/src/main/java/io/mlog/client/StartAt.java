package io.mlog.client;

/** The position at which a consumer starts in each of its partitions. */
public sealed interface StartAt {
    /**
     * Starts at the committed offsets of the consumer's ID. A partition without a committed offset
     * starts at the log start offset.
     */
    record Committed() implements StartAt {}

    /** At the first record that can still be read. */
    record Beginning() implements StartAt {}

    /** At the next record to be written. */
    record End() implements StartAt {}

    /**
     * At an offset, the same in every partition.
     *
     * @param offset 0 or more
     */
    record Offset(long offset) implements StartAt {
        public Offset {
            Limits.atLeast("offset", offset, 0);
        }
    }

    /**
     * Starts at the last {@code count} records of each partition, or at the beginning if there are
     * fewer.
     *
     * @param count the number of records per partition, at least 1
     */
    record Last(long count) implements StartAt {
        public Last {
            Limits.atLeast("count", count, 1);
        }
    }

    /**
     * At the first record with this timestamp or a later one, or at the next record to be written
     * when there is none.
     *
     * @param timestampMs ms since the epoch, 0 or more
     */
    record Time(long timestampMs) implements StartAt {
        public Time {
            Limits.atLeast("timestampMs", timestampMs, 0);
        }
    }
}

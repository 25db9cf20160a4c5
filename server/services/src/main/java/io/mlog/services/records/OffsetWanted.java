package io.mlog.services.records;

/** The requested offset of a partition. */
public sealed interface OffsetWanted {
    /** The log start offset. */
    record Earliest() implements OffsetWanted {}

    /** The first offset on the leader's disk. */
    record EarliestLocal() implements OffsetWanted {}

    /** The last offset that is in the remote store; -1 if there is none. */
    record LatestUploaded() implements OffsetWanted {}

    /** The first offset that is still to be uploaded; -1 if none is, or the topic is not tiered. */
    record EarliestPending() implements OffsetWanted {}

    /** The high watermark. */
    record Latest() implements OffsetWanted {}

    /** The offset of the record with the largest timestamp. */
    record MaxTimestamp() implements OffsetWanted {}

    /** The first record with a timestamp at or after this time, in ms since the epoch. */
    record AtOrAfter(long timestampMs) implements OffsetWanted {}

    /**
     * Like {@link AtOrAfter}, but estimated if the exact offset needs a download of many records.
     */
    record Near(long timestampMs) implements OffsetWanted {}

    /** The same as {@code wanted}, with the last stable offset in place of the high watermark. */
    record Stable(OffsetWanted wanted) implements OffsetWanted {}
}

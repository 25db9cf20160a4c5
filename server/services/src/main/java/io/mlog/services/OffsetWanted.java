package io.mlog.services;

/** The requested offset of a partition. */
public sealed interface OffsetWanted {
    /** The log start offset. */
    record Earliest() implements OffsetWanted {}

    /** The high watermark. */
    record Latest() implements OffsetWanted {}

    /** The offset of the record with the largest timestamp. */
    record MaxTimestamp() implements OffsetWanted {}

    /** The first record with a timestamp at or after this time, in ms since the epoch. */
    record AtOrAfter(long timestampMs) implements OffsetWanted {}

    /** The same as {@code wanted}, with the last stable offset in place of the high watermark. */
    record Stable(OffsetWanted wanted) implements OffsetWanted {}
}

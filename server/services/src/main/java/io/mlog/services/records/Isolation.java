package io.mlog.services.records;

/** Which records of transactions a consumer reads. */
public enum Isolation {
    /** All below the high watermark, of open and aborted transactions too. */
    READ_UNCOMMITTED,
    /** Those below the last stable offset; it is told which of them were aborted. */
    READ_COMMITTED
}

package io.mlog.broker.config;

/** How {@code flush=group} brings records to disk. */
public enum FlushMethod {
    /** One sync for everything where that is reliable, otherwise one file at a time. */
    AUTO,
    /** An fsync for each partition. */
    FILES,
    /** One sync of the data directory's file system for all partitions. */
    FILESYSTEM
}

package io.mlog.config;

/** How {@code flush=group} brings records to disk. */
public enum FlushMethod {
    /** The journal. */
    AUTO,
    /** One write and one fsync of the journal for all partitions. */
    JOURNAL,
    /** An fsync for each partition. */
    FILES,
    /** The journal. Earlier releases synced the whole file system. */
    FILESYSTEM
}

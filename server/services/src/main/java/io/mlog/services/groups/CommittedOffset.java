package io.mlog.services.groups;

/**
 * A group's committed position in a partition.
 *
 * @param offset the next offset to read
 * @param committedAtMs when it was committed, ms since the epoch
 */
public record CommittedOffset(long offset, long committedAtMs, String metadata) {
    /** An offset without metadata. */
    public CommittedOffset(long offset, long committedAtMs) {
        this(offset, committedAtMs, "");
    }
}

package io.mlog.core.replication;

/**
 * The high watermark of a replica: the first offset that is not yet known to be committed. It is
 * kept when the replica changes between leader and follower, and moves back only when the log is
 * truncated below it. Guarded by the partition's lock.
 */
public final class HighWatermark {
    /** The failure that an acknowledged record survives. */
    public enum Durability {
        /** Power loss: the record is on disk. */
        GROUP,
        /** A process crash: the operating system has the record. */
        OS;

        /** The first offset that does not yet have this durability. */
        long safeOffset(long flushedOffset, long logEndOffset) {
            if (flushedOffset > logEndOffset) {
                throw new IllegalStateException(
                        "flushed offset "
                                + flushedOffset
                                + " is beyond the log end offset "
                                + logEndOffset);
            }
            return this == GROUP ? flushedOffset : logEndOffset;
        }
    }

    /** The value of a high watermark that is not known. */
    public static final long UNKNOWN = -1;

    private long value;

    /** Starts at {@code initial}, an offset at or below the log end. */
    public HighWatermark(long initial) {
        this.value = initial;
    }

    /** First offset not known to be committed. */
    public long value() {
        return value;
    }

    /** Advances to {@code candidate} if that is higher, and returns whether the value changed. */
    public boolean raise(long candidate) {
        if (candidate <= value) {
            return false;
        }
        value = candidate;
        return true;
    }

    /** Lowers the high watermark if the log was truncated below it, to {@code logEndOffset}. */
    public void truncated(long logEndOffset) {
        value = Math.min(value, logEndOffset);
    }
}

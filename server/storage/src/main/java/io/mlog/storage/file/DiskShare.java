package io.mlog.storage.file;

import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The disk space that a group of logs may use: all free space except {@code keptBytes}. When an
 * append reaches that limit the disk is measured again, while it is full at most every {@value
 * #RETRY_MS} ms. Any thread.
 */
public final class DiskShare {
    /** {@code Retry} is not used, because the storage module cannot depend on services. */
    public static final long RETRY_MS = 50;

    /** Small beside any reserve, and still enough for some thousand offset commits of a group. */
    static final int SHORT_SEGMENT_BYTES = 512 << 10;

    private final DiskSpace disk;
    private final long keptBytes;
    private final long keptByCompaction;
    private final AtomicLong measuredAtMs = new AtomicLong(Long.MIN_VALUE);
    private volatile boolean full;

    /** The size of the rejected append that has made the share full, or else 0. */
    private volatile long rejectedBytes;

    /**
     * A share of {@code disk}.
     *
     * @param keptBytes free space that appends leave
     * @param keptByCompaction free space that compactions leave
     */
    DiskShare(DiskSpace disk, long keptBytes, long keptByCompaction) {
        this.disk = disk;
        this.keptBytes = keptBytes;
        this.keptByCompaction = keptByCompaction;
    }

    /** The share for markers, which may use the margin: without them readers would stand still. */
    public DiskShare forMarkers() {
        return disk.shareOf(InternalTopics.TRANSACTION_STATE);
    }

    /** Whether appends are refused at present. */
    boolean full() {
        return full;
    }

    long rejectedBytes() {
        return rejectedBytes;
    }

    /** The share stays full while the rejected append would be rejected again. */
    void measured(long usableBytes) {
        full = usableBytes <= keptBytes || usableBytes - rejectedBytes < keptBytes;
        if (!full) {
            rejectedBytes = 0;
        }
    }

    /** Whether a compaction is worth a try, as of the last measurement. */
    public boolean mayCompact() {
        return disk.capacity().usableBytes() > keptByCompaction;
    }

    /** Whether a compaction may write {@code bytes} more; reserves nothing. */
    public boolean fitsCompacted(long bytes) throws IOException {
        return disk.usableBytes() - keptByCompaction >= bytes;
    }

    /** Whether {@code bytes} more fit into this share; reserves nothing. */
    public boolean fits(long bytes) throws IOException {
        return disk.usableBytes() - keptBytes >= bytes;
    }

    /** Reserves {@code bytes}, or returns false. */
    public boolean take(long bytes, long nowMs) {
        if (!full && disk.take(bytes) >= keptBytes) {
            return true;
        }
        return takeAfterMeasuring(bytes, nowMs);
    }

    private boolean takeAfterMeasuring(long bytes, long nowMs) {
        long last = measuredAtMs.get();
        boolean due = nowMs < last || nowMs - last >= RETRY_MS || last == Long.MIN_VALUE;
        if (full && !(due && measuredAtMs.compareAndSet(last, nowMs))) {
            return false;
        }
        try {
            disk.measure(bytes);
        } catch (IOException e) {
            full = true;
            return false;
        }
        boolean fits = disk.take(bytes) >= keptBytes;
        rejectedBytes = fits ? 0 : bytes;
        full = !fits;
        return fits;
    }

    /**
     * The segment size to use when {@code wanted} is configured. While records are refused, logs
     * that are still written use short segments: only closed segments are compacted, and compaction
     * frees space.
     */
    public int segmentBytes(int wanted) {
        return disk.full() ? Math.min(wanted, SHORT_SEGMENT_BYTES) : wanted;
    }

    /** Handles a write that failed because the disk is full; returns whether to try it again. */
    public boolean reclaim(long bytes) {
        return disk.reclaim(bytes);
    }

    /** The refusal for a client whose records do not fit on the disk. */
    public MlogException refusal() {
        return new MlogException(ErrorCode.DISK_FULL, disk.refusal(keptBytes));
    }

    /**
     * Handles a write that failed because the disk is full: marks the disk as full and returns the
     * refusal for the client.
     */
    public MlogException exhausted() {
        disk.exhausted();
        return refusal();
    }
}

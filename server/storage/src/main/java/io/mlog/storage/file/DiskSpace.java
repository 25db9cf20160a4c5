package io.mlog.storage.file;

import io.mlog.model.InternalTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * The free space of the disk, and which logs may use it ({@link DiskShare}). Topics of clients may
 * use all but a margin. The brokers' internal topics may use that margin too, except what the
 * metadata log and their compaction need. So members can join groups and commit offsets while
 * producers are refused.
 *
 * <p>Appends reduce the free space found by the last {@link #measure}, so that no number of appends
 * between two measurements uses the reserved space. Any thread.
 */
public final class DiskSpace {
    /** Free space with which a metadata log continues after the disk was full. */
    static final long METADATA_BYTES = 2 << 20;

    /** Appends leave this much more, so that a compaction can always run and free space. */
    private static final long COMPACTION_BYTES = 2 * DiskShare.SHORT_SEGMENT_BYTES;

    /** Kept data leaves a twentieth of the disk free beyond the margin, but at most this much. */
    private static final long MAX_HEADROOM_BYTES = 1L << 30;

    private static final int HEADROOM_SHARE = 20;

    private final FileStore store;
    private final Path root;
    private final long marginBytes;
    private final DiskShare records;
    private final DiskShare ownTopics;
    private final AtomicLong left = new AtomicLong();
    private volatile Capacity capacity = new Capacity(0, 0, 0);
    private volatile LongPredicate reclaimer = _ -> false;

    /**
     * Size of the disk, how much can still be written and how much is in use, as of the last
     * measurement.
     */
    public record Capacity(long totalBytes, long usableBytes, long usedBytes) {}

    public DiskSpace(FileStore store, Path root, long marginBytes) throws IOException {
        this.store = store;
        this.root = root;
        this.marginBytes = marginBytes;
        this.records = new DiskShare(this, marginBytes, marginBytes);
        this.ownTopics =
                new DiskShare(
                        this,
                        Math.min(marginBytes, METADATA_BYTES + COMPACTION_BYTES),
                        Math.min(marginBytes, METADATA_BYTES));
        measure();
    }

    /** Whether records are refused at present. */
    public boolean full() {
        return records.full();
    }

    /** The capacity as of the last measurement. Costs nothing. */
    public Capacity capacity() {
        return capacity;
    }

    /**
     * Sets what frees space before a write is rejected.
     *
     * @param next takes the wanted bytes, and returns whether it has deleted anything. An append
     *     may call it with the partition's lock held.
     */
    public void reclaimBy(LongPredicate next) {
        reclaimer = next;
    }

    /** Measures the disk again; to be called every second or so. */
    public void measure() throws IOException {
        // Space is freed early here, so that an append rarely has to wait for that.
        measure(Math.min(MAX_HEADROOM_BYTES, capacity.totalBytes() / HEADROOM_SHARE));
    }

    /** Whether something was deleted for a write that has found the disk full. */
    boolean reclaim(long bytes) {
        return reclaimer.test(marginBytes + bytes);
    }

    /** Measures the disk, after an attempt to make room for {@code wantedBytes} of records. */
    void measure(long wantedBytes) throws IOException {
        long usable = usableBytes();
        long missing = marginBytes + wantedBytes - usable;
        if (missing >= 0 && reclaimer.test(missing + 1)) {
            usable = usableBytes();
        }
        capacity = new Capacity(store.totalBytes(root), usable, store.usedBytes(root));
        left.set(usable);
        records.measured(usable);
        ownTopics.measured(usable);
    }

    /** The disk space that the partitions of that topic may use. */
    public DiskShare shareOf(String topic) {
        return InternalTopics.contains(topic) ? ownTopics : records;
    }

    /** Bytes that records may still use, measured now. */
    public long freeBytes() throws IOException {
        return Math.max(0, usableBytes() - marginBytes);
    }

    long usableBytes() throws IOException {
        return store.usableBytes(root);
    }

    /**
     * Reserves {@code bytes}.
     *
     * @return the remaining free space, estimated without measuring
     */
    long take(long bytes) {
        return left.addAndGet(-bytes);
    }

    /** A write failed because the disk is full. */
    void exhausted() {
        records.measured(0);
        ownTopics.measured(0);
    }

    /** The message for a client whose records are refused. */
    String refusal(long keptBytes) {
        return "the disk of data directory "
                + root
                + " is full (at most "
                + keptBytes
                + " bytes remain, reserved for the metadata log): delete topics or records, lower their retention, or add space; writing resumes automatically";
    }
}

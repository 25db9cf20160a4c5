package io.mlog.storage.file;

import io.mlog.model.InternalTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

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
    private volatile @Nullable Reclaimer reclaimer;
    private volatile long reclaimableBytes;

    /**
     * Size of the disk, how much can still be written and how much is in use, as of the last
     * measurement.
     */
    public record Capacity(long totalBytes, long usableBytes, long usedBytes) {}

    /** Deletes kept data. An append may call it with the partition's lock held. */
    public interface Reclaimer {
        /** The bytes that {@link #drop} can free. */
        long droppableBytes();

        /** Returns whether it has deleted anything. */
        boolean drop(long wantedBytes);
    }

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

    /** The size of the append for which records are rejected at present, or else 0. */
    public long rejectedBytes() {
        return records.rejectedBytes();
    }

    /** The capacity as of the last measurement. Costs nothing. */
    public Capacity capacity() {
        return capacity;
    }

    /** Sets what frees space before a write is rejected. */
    public void reclaimBy(Reclaimer next) {
        reclaimer = next;
    }

    /** Whether kept data is deleted when space is short. */
    public boolean reclaims() {
        return reclaimer != null;
    }

    /** An estimate of the used bytes that are freed when records need them. */
    public long reclaimableBytes() {
        return reclaimableBytes;
    }

    public void reclaimableBytes(long bytes) {
        reclaimableBytes = bytes;
    }

    /** Measures the disk again; to be called every second or so. */
    public void measure() throws IOException {
        measure(0);
    }

    /** Whether something was deleted for a write that has found the disk full. */
    public boolean reclaim(long bytes) {
        Reclaimer present = reclaimer;
        return present != null && present.drop(marginBytes + bytes);
    }

    /** One thread at a time, so that the same shortage is not relieved twice. */
    private synchronized long makeRoom(Reclaimer kept, long wantedBytes) throws IOException {
        long shortage = shortageBytes(kept.droppableBytes(), wantedBytes);
        if (shortage > 0) {
            kept.drop(shortage);
        }
        return usableBytes();
    }

    /**
     * The bytes to drop so that the headroom is free again, or else so that records or at least the
     * internal topics can be written. It is 0 if {@code droppableBytes} achieve none of these.
     */
    public long shortageBytes(long droppableBytes, long wantedBytes) throws IOException {
        long usable = usableBytes();
        long[] goals = {
            marginBytes + headroomBytes(store.totalBytes(root)),
            marginBytes,
            Math.min(marginBytes, METADATA_BYTES + COMPACTION_BYTES)
        };
        for (long goal : goals) {
            long shortage = goal + wantedBytes - usable + 1;
            if (shortage <= droppableBytes) {
                return Math.max(0, shortage);
            }
        }
        return 0;
    }

    /** Measures the disk, after an attempt to make room for {@code wantedBytes} of records. */
    void measure(long wantedBytes) throws IOException {
        long total = store.totalBytes(root);
        long usable = usableBytes();
        // With headroom, space is freed in the background before an append has to wait for that.
        long headroom = headroomBytes(total);
        Reclaimer kept = reclaimer;
        if (kept != null && usable <= marginBytes + headroom + wantedBytes) {
            usable = makeRoom(kept, wantedBytes);
        }
        capacity = new Capacity(total, usable, store.usedBytes(root));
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

    /** Bytes that can be written before kept data is dropped for space, measured now. */
    public long spareBytes() throws IOException {
        return freeBytes() - headroomBytes(capacity.totalBytes());
    }

    private static long headroomBytes(long totalBytes) {
        return Math.min(MAX_HEADROOM_BYTES, totalBytes / HEADROOM_SHARE);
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

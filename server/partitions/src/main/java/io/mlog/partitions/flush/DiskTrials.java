package io.mlog.partitions.flush;

import io.mlog.storage.file.WholeDisk;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs the whole disk, and decides whether that is worth it. It is not while other programs have
 * written much since the last quick sync: a sync would write all of that, too, and slow down the
 * flushes of single files. Nor is it for a while after a sync that took longer than flushing the
 * files, unless those pile up.
 *
 * <p>The system reports unwritten bytes only for all disks together. So they are compared with
 * those at the last quick sync, which were for other disks. When they stay higher for longer than
 * the system keeps unwritten bytes in memory, a trial sync decides. One thread.
 */
final class DiskTrials {
    private static final Logger LOG = LoggerFactory.getLogger(DiskTrials.class);

    /** A few times the bytes that a broker has unwritten between two syncs. */
    static final long MOST_MORE_BYTES = 32 << 20;

    /** So many files take longer than a sync, even where no trial beside them is ever quick. */
    static final int MANY_FILES = 32;

    /** A disk writes about this much in the time that it takes to flush one file. */
    private static final long BYTES_PER_FILE = 64 << 10;

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long KEPT_IN_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(40);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final WholeDisk disk;
    private final long longNanos;
    private final LongSupplier nanoTime;
    private long lookedNanos;
    private long unwritten;
    private long usual;
    private boolean slower;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long sinceNanos;
    private long failedSyncs;

    /**
     * Decides for this disk.
     *
     * @param longNanos duration that is too long for a sync without other load
     * @param nanoTime as {@link System#nanoTime}
     */
    DiskTrials(WholeDisk disk, long longNanos, LongSupplier nanoTime) {
        this.disk = disk;
        this.longNanos = longNanos;
        this.nanoTime = nanoTime;
        this.lookedNanos = nanoTime.getAsLong() - LOOK_NANOS;
        this.usual = look();
    }

    /**
     * Whether a sync for so many files would write much data of other programs; measures at most
     * every few milliseconds.
     */
    boolean isCrowded(int files) {
        long now = nanoTime.getAsLong();
        if (now - lookedNanos >= LOOK_NANOS) {
            lookedNanos = now;
            unwritten = look();
        }
        return unwritten > usual + MOST_MORE_BYTES + files * BYTES_PER_FILE;
    }

    private long look() {
        try {
            return disk.unwrittenBytes();
        } catch (IOException unknown) {
            return 0; // slow syncs show it instead
        }
    }

    /** A sync was quick: the bytes still unwritten are for other disks. */
    void won() {
        usual = unwritten;
    }

    /**
     * Files are flushed one by one from now on.
     *
     * @param wasSlower whether a sync took longer than the files; otherwise other programs had
     *     written too much
     */
    void givenUp(boolean wasSlower) {
        slower = wasSlower;
        pauseNanos = FIRST_PAUSE_NANOS;
        sinceNanos = nanoTime.getAsLong();
    }

    /** Whether syncs are worth it again; may sync the disk to test it. */
    boolean isQuickAgain(int waitingFiles) {
        boolean crowded = isCrowded(waitingFiles);
        if (!crowded && (!slower || waitingFiles >= MANY_FILES)) {
            return true;
        }
        long pause = crowded ? Math.max(KEPT_IN_MEMORY_NANOS, pauseNanos) : pauseNanos;
        if (nanoTime.getAsLong() - sinceNanos < pause) {
            return false;
        }
        boolean quick = isSyncQuick();
        if (quick) {
            won();
        }
        pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        sinceNanos = nanoTime.getAsLong();
        return quick;
    }

    private boolean isSyncQuick() {
        long start = nanoTime.getAsLong();
        return sync() && nanoTime.getAsLong() - start < longNanos;
    }

    /** Syncs the disk, and says whether that has succeeded. */
    boolean sync() {
        try {
            disk.sync();
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "the file system sync failed; fsyncing each file to find the affected partitions: {}",
                    e.toString());
            failedSyncs++;
            return false;
        }
    }

    /** Those of trials too. */
    long failedSyncs() {
        return failedSyncs;
    }
}

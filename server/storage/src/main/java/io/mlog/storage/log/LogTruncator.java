package io.mlog.storage.log;

import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes records from the start or the end of a log. Owned by the log's writer.
 *
 * <p>A truncation of the end first lowers the recovery point and the saved high watermark, durably,
 * while no flush is in progress. So no flush that began earlier can report truncated records as
 * durable, and a crash in between never leaves either of them above the log's end.
 */
final class LogTruncator {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogTruncator.class);
    private final LogState log;
    private final LogFlush flush;
    private final JournalLink journal;
    private final LogCompactor compactor;
    private final SetAsideSegments setAside;

    LogTruncator(
            LogState log,
            LogFlush flush,
            JournalLink journal,
            LogCompactor compactor,
            SetAsideSegments setAside) {
        this.journal = journal;
        this.log = log;
        this.flush = flush;
        this.compactor = compactor;
        this.setAside = setAside;
    }

    /** Truncates the log to {@code offset}, which is below its end. Blocks. */
    void truncateTo(long offset) throws IOException {
        exclusively(() -> {
            if (offset < log.startOffset()) {
                restart(offset, false);
            } else {
                cutTo(offset);
            }
        });
    }

    /**
     * Removes all records. Blocks.
     *
     * @param keep whether an intact log also leaves {@link SetAsideSegments}
     */
    void restartAt(long offset, boolean keep) throws IOException {
        exclusively(() -> restart(offset, keep));
    }

    /**
     * Runs while the journal has no entries of the log, no flush is in progress and no compaction
     * replaces segments.
     */
    private void exclusively(LogFlush.Action action) throws IOException {
        log.segments().closed().lock();
        try {
            journal.withoutEntries(() -> {
                flush.beforeTruncation();
                flush.saveRecoveredEpochs();
                action.run();
            });
        } finally {
            log.segments().closed().unlock();
        }
    }

    /** Makes {@code offset}, which is in the log, its start. */
    void advanceStart(long offset) {
        log.startAt(offset);
        dropBelowStart();
    }

    /**
     * Drops the segments wholly below the log's start; does nothing while a compaction replaces
     * segments, since that waits for the disk; call it again later.
     *
     * @return number of dropped segments
     */
    int dropBelowStart() {
        if (!log.segments().closed().tryLock()) {
            return 0;
        }
        try {
            Segment[] list = log.segments().list();
            int count = 0;
            while (count < list.length - 1 && list[count + 1].baseOffset() <= log.startOffset()) {
                count++;
            }
            if (count > 0 && !mayDropFirst()) {
                return 0;
            }
            dropFirst(count);
            return count;
        } finally {
            log.segments().closed().unlock();
        }
    }

    private boolean mayDropFirst() {
        try {
            flush.beforeDroppingFirstSegment();
            return true;
        } catch (IOException e) {
            LOGGER.warn("cannot delete segments in {} yet: {}", log.directory(), e.getMessage());
            return false;
        }
    }

    /** A segment whose rename fails is found again at the next start, below the log start. */
    private void dropFirst(int count) {
        Segment[] list = log.segments().list();
        log.segments().removeFirst(count);
        for (int i = 0; i < count; i++) {
            try {
                if (log.kept().add(list[i], log.epochs())) {
                    log.dropped().addClosing(list[i]);
                } else {
                    log.dropped().add(list[i]);
                }
            } catch (IOException e) {
                LOGGER.warn("cannot delete {}: {}", list[i].path(), e.getMessage());
                log.dropped().addClosing(list[i]);
            }
        }
        if (count > 0) {
            flush.markDirectoryDirty();
        }
    }

    private void cutTo(long offset) throws IOException {
        Segment[] list = log.segments().list();
        int kept = Math.max(0, LogSegments.floor(list, offset));
        Segment segment = list[kept];
        try {
            BatchBoundary end = segment.end();
            BatchBoundary cut =
                    offset >= end.offset()
                            ? end
                            : log.search().locate(segment, offset, segment.boundaries(), end);
            long largest = log.search().maxTimestamp(segment, cut);
            log.runs()
                    .replacing(
                            cut.offset(),
                            Long.MAX_VALUE,
                            () -> {
                                endWith(list, kept, cut);
                                for (int i = list.length - 1; i > kept; i--) {
                                    log.dropped().add(list[i]);
                                }
                                segment.truncate(cut, largest);
                                log.written(segment);
                                makeCutDurable(segment, list.length > kept + 1);
                                log.endAt(cut.offset());
                                flush.markDirectoryDirty();
                            });
        } catch (CorruptBatchException e) {
            throw log.health().damaged(e.damage());
        }
    }

    /** Lowers the checkpoints to {@code cut} in segment {@code kept}, and makes it the last one. */
    private void endWith(Segment[] list, int kept, BatchBoundary cut) throws IOException {
        LogPosition flushed = flush.flushed();
        compactor.endAt(cut.offset());
        flush.lowerTo(new LogPosition(list[kept].baseOffset(), cut.position(), cut.offset()));
        saveCheckpoints(cut.offset(), () -> flush.restartAt(flushed));
        log.segments().keepFirst(kept + 1);
    }

    /**
     * Makes the truncation durable before new records are written at the same offsets. Otherwise a
     * crash might bring back some truncated records in front of the new ones, and the log's last
     * epoch would hide that.
     */
    private void makeCutDurable(Segment segment, boolean namesChanged) throws IOException {
        segment.fsync();
        if (namesChanged) {
            log.store().syncDirectory(log.directory());
        }
    }

    private void restart(long offset, boolean keep) throws IOException {
        log.runs().replacing(0, Long.MAX_VALUE, () -> replaceSegments(offset, keep));
    }

    private void replaceSegments(long offset, boolean keep) throws IOException {
        boolean shortened = dropSegmentsFrom(offset, keep);
        Segment[] list = log.segments().list();
        LogPosition flushed = flush.flushed();
        LeaderEpochs epochs = log.epochs();
        long start = log.startOffset();
        flush.dropSavedEpochs();
        compactor.endAt(0);
        flush.restartAt(new LogPosition(offset, 0, offset));
        log.restartAt(offset);
        saveCheckpoints(
                offset,
                () -> {
                    flush.restartAt(flushed);
                    log.startAt(start);
                    log.epochs(epochs);
                    if (shortened) {
                        reopen(list[list.length - 1]);
                    }
                });
        // Dropping an empty segment frees no space, so a full disk could reject its replacement.
        if (!isEmptyAt(list, offset)) {
            dropForRestart(list, 0, offset, epochs, keep);
            log.segments().replaceAll(first(log.context().files(offset)));
        }
        log.segments().active().fsync();
        log.store().syncDirectory(log.directory());
    }

    /** Makes the last segment active, so that half of a restart leaves a truncated log. */
    private void reopen(Segment last) throws IOException {
        last.truncate(last.end(), last.maxTimestamp());
        log.written(last);
        last.fsync();
        log.endAt(last.end().offset());
        flush.markDirectoryDirty();
    }

    /** Drops the segments from index {@code first}, or moves them to {@link SetAsideSegments}. */
    private void dropForRestart(
            Segment[] list, int first, long offset, LeaderEpochs epochs, boolean keep)
            throws IOException {
        for (int i = list.length - 1; i >= first; i--) {
            BatchBoundary end = list[i].end();
            if ((keep || log.health().isDamaged()) && end.position() > 0 && end.offset() > offset) {
                setAside.add(list[i], epochs);
            } else {
                log.dropped().add(list[i]);
            }
        }
    }

    private boolean isEmptyAt(Segment[] list, long offset) throws IOException {
        return list.length == 1
                && !list[0].isSealed()
                && !log.health().isDamaged()
                && list[0].end().equals(new BatchBoundary(offset, 0))
                && list[0].file().size() == 0;
    }

    /**
     * The first step of a restart in the middle of the log. After a crash, recovery deletes the old
     * segments below the restart offset, but would take those after it for the new log. This step
     * reads no batch, because the log may be corrupt.
     *
     * @return whether segments were dropped
     */
    private boolean dropSegmentsFrom(long offset, boolean keep) throws IOException {
        Segment[] list = log.segments().list();
        int kept = LogSegments.floor(list, offset - 1);
        if (kept < 0
                || kept == list.length - 1
                || list[kept + 1].baseOffset() <= log.startOffset()) {
            return false;
        }
        endWith(list, kept, list[kept].end());
        dropForRestart(list, kept + 1, offset, log.epochs(), keep);
        log.store().syncDirectory(log.directory());
        log.dropped().reap(); // Makes room for the next recovery point.
        return true;
    }

    /** On a full disk the dropped segments make room for it. */
    private Segment first(SegmentFiles files) throws IOException {
        try {
            return Segment.create(log.store(), files);
        } catch (NoSpaceException full) {
            log.dropped().reap();
            return Segment.create(log.store(), files);
        }
    }

    /**
     * When the disk has no space for the checkpoints nothing is truncated, and the log keeps
     * working.
     */
    private void saveCheckpoints(long endOffset, LogFlush.Action undo) throws IOException {
        try {
            log.context().highWatermark().lowerTo(endOffset);
            log.context().recoveryPoints().write();
        } catch (NoSpaceException e) {
            undo.run();
            throw log.disk().exhausted();
        }
    }
}

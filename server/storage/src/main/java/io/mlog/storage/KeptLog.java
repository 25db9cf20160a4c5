package io.mlog.storage;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.SegmentOpener;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The offsets that a kept directory would have as a log.
 *
 * @param committedOffset the saved high watermark; above the end if the disk has lost records
 * @param lastEpoch the leader epoch of the last record; -1 if it is not known
 */
public record KeptLog(
        KeptState state, long startOffset, long endOffset, long committedOffset, int lastEpoch) {
    private static final int WINDOW_BYTES = 64 << 10;

    /** Reads only the batches after the recovery point, and changes no file. */
    static KeptLog read(FileStore store, Path directory) throws IOException {
        KeptState state = KeptState.read(store, directory);
        List<SegmentFiles> segments = SegmentFiles.list(store, directory, "");
        if (segments.isEmpty()) {
            return new KeptLog(state, 0, 0, 0, -1);
        }
        LogPosition point = within(store, recoveryPoint(state, segments), segments);
        long end = point.offset();
        int lastEpoch = savedEpochs(store, directory).epochAt(end - 1);
        for (SegmentFiles each : segments) {
            boolean hasPoint = each.baseOffset() == point.segmentBase();
            if (!hasPoint && each.baseOffset() != end) {
                continue;
            }
            try (StoreFile file = store.open(each.log(), FileStore.Open.READ)) {
                int size = SegmentOpener.size(each.log(), file);
                BatchBoundary from = new BatchBoundary(end, hasPoint ? point.position() : 0);
                ByteBuffer window =
                        ByteBuffer.allocate(Math.clamp(size - from.position(), 0, WINDOW_BYTES));
                BatchWalk walk = new BatchWalk(file, each.log(), from, size, window);
                while (walk.next()) {
                    walk.checkCrc();
                    end = walk.nextOffset();
                    lastEpoch = walk.leaderEpoch();
                }
            } catch (CorruptBatchException _) {
                break; // Recovery ends the log at the same batch.
            }
        }
        long start = Math.min(end, startOffset(state, segments));
        return new KeptLog(state, start, end, Math.max(state.committedOffset(), start), lastEpoch);
    }

    /** The point, or the start of the last segment before it if the files do not reach it. */
    private static LogPosition within(
            FileStore store, LogPosition point, List<SegmentFiles> segments) throws IOException {
        SegmentFiles last = segments.getFirst();
        for (SegmentFiles each : segments) {
            last = each.baseOffset() <= point.segmentBase() ? each : last;
        }
        try (StoreFile file = store.open(last.log(), FileStore.Open.READ)) {
            return last.baseOffset() == point.segmentBase() && file.size() >= point.position()
                    ? point
                    : new LogPosition(last.baseOffset(), 0, last.baseOffset());
        }
    }

    /** The first segments may have been deleted after the state was saved. */
    static long startOffset(KeptState state, List<SegmentFiles> segments) {
        return Math.max(state.startOffset(), segments.getFirst().baseOffset());
    }

    /** Where recovery begins to check batches. Closed segments of an assembled log are trusted. */
    static LogPosition recoveryPoint(KeptState state, List<SegmentFiles> segments) {
        LogPosition saved = state.durable();
        if (saved != null && saved.segmentBase() >= segments.getFirst().baseOffset()) {
            return saved;
        }
        long base = (saved == null ? segments.getLast() : segments.getFirst()).baseOffset();
        return new LogPosition(base, 0, base);
    }

    private static LeaderEpochs savedEpochs(FileStore store, Path directory) throws IOException {
        try {
            Path file = directory.resolve(LeaderEpochs.FILE);
            return LeaderEpochs.decode(CheckedFile.read(store, file, FileKind.LEADER_EPOCHS));
        } catch (NoSuchFileException | DamagedFileException | IllegalArgumentException _) {
            return LeaderEpochs.EMPTY;
        }
    }
}

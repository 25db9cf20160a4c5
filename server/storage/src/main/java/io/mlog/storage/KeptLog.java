package io.mlog.storage;

import io.mlog.model.OffsetGap;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.recovery.FirstSegmentMark;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.SegmentOpener;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.SealedIndexCheck;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final int MAX_HOLES = 8;

    /** Reads only the batches after the recovery point, and changes no file. */
    static KeptLog read(FileStore store, Path directory) throws IOException {
        KeptState state = KeptState.read(store, directory);
        List<SegmentFiles> segments = SegmentFiles.list(store, directory, "");
        long first = startOffset(store, directory, state, segments);
        if (segments.isEmpty()) {
            return new KeptLog(state, first, first, Math.max(state.committedOffset(), first), -1);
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
        long start = Math.min(end, first);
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

    /**
     * A missing first segment does not raise the start of a replica's log, because its followers
     * would then delete their copies. Recovery reports it as corruption, which is repaired.
     */
    static long startOffset(
            FileStore store, Path directory, KeptState state, List<SegmentFiles> segments)
            throws IOException {
        return state.isAssembled()
                ? Math.max(state.startOffset(), firstUndeleted(store, directory, segments))
                : Math.max(
                        state.startOffset(),
                        FirstSegmentMark.offsetIn(store.list(directory), segments).orElse(0));
    }

    /** The base offset of the first segment, unless the mark shows that earlier ones are lost. */
    static long firstUndeleted(FileStore store, Path directory, List<SegmentFiles> segments)
            throws IOException {
        long base = segments.isEmpty() ? 0 : segments.getFirst().baseOffset();
        return Math.min(
                base, FirstSegmentMark.offsetIn(store.list(directory), segments).orElse(base));
    }

    /**
     * The ascending ranges between the start and the end that have no intact batches.
     *
     * @param verify whether to read every batch. Otherwise only missing segments are found.
     */
    List<OffsetGap> holes(FileStore store, Path directory, boolean verify) throws IOException {
        List<SegmentFiles> segments = SegmentFiles.list(store, directory, "");
        List<OffsetGap> holes = new ArrayList<>();
        if (!segments.isEmpty()) {
            addHole(startOffset, segments.getFirst().baseOffset(), holes);
        }
        for (int i = 0; i < segments.size(); i++) {
            SegmentFiles each = segments.get(i);
            boolean last = i == segments.size() - 1;
            long end = last ? endOffset : segments.get(i + 1).baseOffset();
            if (verify
                    || !(last
                            || SealedIndexCheck.of(store, each, new BatchBoundary(end, 0))
                                    .good())) {
                addHoles(store, each, end, verify, holes);
            }
        }
        return holes;
    }

    private void addHoles(
            FileStore store, SegmentFiles segment, long end, boolean verify, List<OffsetGap> holes)
            throws IOException {
        long next = segment.baseOffset();
        try (StoreFile file = store.open(segment.log(), FileStore.Open.READ)) {
            int size = SegmentOpener.size(segment.log(), file);
            ByteBuffer window = ByteBuffer.allocate(Math.min(size, WINDOW_BYTES));
            BatchWalk walk =
                    new BatchWalk(file, segment.log(), new BatchBoundary(next, 0), size, window);
            while (walk.next()) {
                if (verify && !hasValidCrc(walk)) {
                    addHole(next, Math.min(end, walk.nextOffset()), holes);
                }
                next = walk.nextOffset();
            }
        } catch (CorruptBatchException | UnreadableFileException _) {
            // The positions of the later batches are unknown, so they count as missing.
        }
        addHole(next, end, holes);
    }

    private static boolean hasValidCrc(BatchWalk walk) throws IOException {
        try {
            walk.checkCrc();
            return true;
        } catch (CorruptBatchException _) {
            return false;
        }
    }

    /** Extends the last hole if the new one is adjacent, or if the list is full. */
    private void addHole(long from, long to, List<OffsetGap> holes) {
        long first = Math.max(from, startOffset);
        long end = Math.min(to, endOffset);
        if (first >= end) {
            return;
        }
        int last = holes.size() - 1;
        if (last >= 0 && (holes.get(last).to() >= first || holes.size() == MAX_HOLES)) {
            holes.set(last, new OffsetGap(holes.get(last).from(), end));
        } else {
            holes.add(new OffsetGap(first, end));
        }
    }

    /**
     * The recovery point with which the directory is opened. A log cannot be truncated among
     * missing batches, so the point of a log that has lost its end does not cover uncommitted
     * offsets.
     */
    static LogPosition openingPoint(FileStore store, KeptState state, List<SegmentFiles> segments)
            throws IOException {
        LogPosition point = recoveryPoint(state, segments);
        long committed = Math.max(state.committedOffset(), state.startOffset());
        if (!state.truncates()
                || committed >= point.offset()
                || (!segments.isEmpty() && within(store, point, segments).equals(point))) {
            return point;
        }
        return committed <= point.segmentBase()
                ? new LogPosition(committed, 0, committed)
                : new LogPosition(point.segmentBase(), point.position(), committed);
    }

    /** Where recovery begins to check batches. Closed segments of an assembled log are trusted. */
    private static LogPosition recoveryPoint(KeptState state, List<SegmentFiles> segments) {
        LogPosition saved = state.durable();
        if (segments.isEmpty()) {
            return saved == null ? new LogPosition(0, 0, 0) : saved;
        }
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

package io.mlog.storage.recovery;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import io.mlog.storage.segment.SegmentIndex;
import io.mlog.storage.segment.SegmentLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a recovery that reads: scans the segments from the recovery point on, truncates a
 * torn tail, and writes the rest again; the caller forces it. One use, one thread; blocks.
 */
final class TailScan {
    private static final int COPY_BYTES = 256 << 10;

    private final LogContext context;
    private final LogConfig config;
    private final @Nullable RecoveryPoint point;
    private final long journaledOffset;
    private final SegmentOpener opener;
    private final RecoveryNotes notes;
    private final List<SegmentFiles> found;
    private final int from;
    private long expected;

    /**
     * @param found all segments, in order
     * @param from index of the segment where the scan begins; earlier segments are open already
     */
    TailScan(
            LogContext context,
            LogConfig config,
            @Nullable RecoveryPoint point,
            long journaledOffset,
            SegmentOpener opener,
            RecoveryNotes notes,
            List<SegmentFiles> found,
            int from) {
        this.context = context;
        this.config = config;
        this.point = point;
        this.journaledOffset = journaledOffset;
        this.opener = opener;
        this.notes = notes;
        this.found = found;
        this.from = from;
        this.expected = point == null ? 0 : point.logStartOffset();
    }

    void run() throws IOException {
        if (point != null) {
            notes.epochs = trustedEpochs();
        }
        for (int i = from; i < found.size(); i++) {
            SegmentFiles files = found.get(i);
            Long next = i == found.size() - 1 ? null : found.get(i + 1).baseOffset();
            if (i > from && files.baseOffset() != expected && !bridge(files)) {
                cutFrom(i, "segment begins at offset " + files.baseOffset() + ", not " + expected);
                break;
            }
            if (!scan(files, holdsPoint(files) ? pointPosition() : 0, next)) {
                cutFrom(i + 1, "");
                break;
            }
        }
        if (notes.segments.isEmpty()
                || expected < pointOffset()
                || notes.lastSegment().isSealed()) {
            startBehindPoint();
        }
    }

    /**
     * Saved epochs after the recovery point may belong to a tail that was truncated, so the scan
     * reads them from the batches. If retention has dropped such batches, no earlier epoch is kept
     * either: its end would be too late, and a replica that diverges there would seem to agree.
     */
    private LeaderEpochs trustedEpochs() {
        LeaderEpochs before = notes.epochs.endingAt(pointOffset());
        long firstOffset = found.isEmpty() ? 0 : found.getFirst().baseOffset();
        return notes.epochs.endingAt(firstOffset).size() > before.size()
                ? LeaderEpochs.EMPTY
                : before;
    }

    /** Some bytes before the recovery point are missing: their offsets stay unused. */
    private void startBehindPoint() throws IOException {
        if (!notes.segments.isEmpty() && !notes.lastSegment().isSealed()) {
            notes.lastSegment().seal();
        }
        if (expected < pointOffset()) {
            SegmentFiles files =
                    notes.segments.isEmpty()
                            ? context.files(expected)
                            : notes.lastSegment().files();
            BatchBoundary end =
                    notes.segments.isEmpty()
                            ? new BatchBoundary(expected, 0)
                            : notes.lastSegment().end();
            notes.damages.add(SegmentOpener.hole(files, end, pointOffset()));
        }
        opener.startAt(Math.max(expected, pointOffset()));
    }

    private boolean holdsPoint(SegmentFiles files) {
        return point != null && files.baseOffset() == point.durable().segmentBase();
    }

    private long pointOffset() {
        return point == null ? 0 : point.durable().offset();
    }

    private int pointPosition() {
        return point == null ? 0 : point.durable().position();
    }

    /** Whether a gap before a segment is damage to skip rather than a tail to truncate. */
    private boolean bridge(SegmentFiles files) {
        boolean durable = files.baseOffset() <= pointOffset() || point == null;
        if (durable && files.baseOffset() > expected) {
            Segment before = notes.lastSegment();
            notes.damages.add(SegmentOpener.hole(before.files(), before.end(), files.baseOffset()));
            return true;
        }
        return false;
    }

    /** Checks and keeps a segment; false when the log ends in it. */
    private boolean scan(SegmentFiles files, int checkFrom, @Nullable Long nextBase)
            throws IOException {
        StoreFile file = notes.open(context.store(), files);
        Path path = files.log();
        long modified = context.store().lastModifiedMs(path);
        int size = SegmentOpener.size(path, file);
        SegmentLoad load = opener.walk(files, file, size, checkFrom, this::noteEpoch);
        if (load.end().position() < checkFrom) {
            notes.damages.add(
                    load.damage() == null ? shorter(files, load, checkFrom) : load.damage());
            if (size < checkFrom) {
                opener.sealDamaged(files, file, load.end(), load);
                expected = Math.max(load.end().offset(), pointOffset());
                return true;
            }
            load = walkBehindPoint(file, size, load);
        }
        notes.scannedBytes += load.end().position() - checkFrom;
        expected = load.end().offset();
        Damage damage = load.damage();
        if (damage != null && point == null && nextBase != null && nextBase >= expected) {
            file.close();
            notes.damages.add(damage);
            notes.segments.add(opener.openTrusted(files, nextBase));
            expected = nextBase;
            return true;
        }
        if (damage != null) {
            notes.cutBytes += size - load.end().position();
            notes.noteCut(damage.toString());
            notes.cutEmptiedSegment = load.end().position() == 0 && beginsWithZeros(file, size);
            if (cutsDurableRecords()) {
                saveTail(file, load.end().position(), size);
            }
            file.truncate(load.end().position());
        }
        // The system does not repeat a write that failed in the previous process.
        copy(file, checkFrom, load.end().position(), file, checkFrom);
        keep(files, file, load, modified);
        return damage == null;
    }

    /** Without a recovery point, any saved epoch may belong to a tail that was truncated. */
    private void noteEpoch(BatchWalk walk) {
        if (point == null && notes.epochs.epochAt(walk.nextOffset() - 1) > walk.leaderEpoch()) {
            notes.epochs = notes.epochs.endingAt(walk.baseOffset());
        }
        notes.noteEpoch(walk);
    }

    /** The headers before the recovery point are damaged: continues at the point itself. */
    private SegmentLoad walkBehindPoint(StoreFile file, int size, SegmentLoad before)
            throws IOException {
        BatchBoundary at = new BatchBoundary(pointOffset(), pointPosition());
        SegmentIndex index = before.index();
        index.add(at, before.maxTimestamp());
        return SegmentLoad.walk(file, index, at, size, at.position(), config, notes::noteEpoch);
    }

    private Damage shorter(SegmentFiles files, SegmentLoad load, int checkFrom) {
        return new Damage(
                files.log().toString(),
                load.end().position(),
                load.end().offset(),
                checkFrom + " bytes up to offset " + pointOffset(),
                load.end().position() + " bytes");
    }

    private void keep(SegmentFiles files, StoreFile file, SegmentLoad load, long modified)
            throws IOException {
        if (!notes.segments.isEmpty() && !notes.lastSegment().isSealed()) {
            notes.lastSegment().seal();
        }
        Segment kept = Segment.active(context.store(), files, file, load, modified);
        notes.segments.add(kept);
        notes.unforced.add(kept);
    }

    /**
     * A journal entry continues the durable part of a log, so an earlier end is not a torn write.
     */
    private boolean cutsDurableRecords() {
        return expected < journaledOffset;
    }

    private static boolean beginsWithZeros(StoreFile file, int size) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(Math.min(size, COPY_BYTES));
        file.read(first, 0);
        return size >= BatchHeader.SIZE
                && first.clear().equals(ByteBuffer.allocate(first.capacity()));
    }

    private void saveSegment(SegmentFiles files) throws IOException {
        try (StoreFile replayed = context.store().open(files.log(), FileStore.Open.WRITE)) {
            replayed.force();
        }
        files.moveOutOfLog(context.store(), files.unusedCutFile(context.store()));
    }

    private void saveTail(StoreFile file, int from, int to) throws IOException {
        Path path = context.files(expected).unusedCutFile(context.store());
        try (StoreFile aside = context.store().open(path, FileStore.Open.CREATE)) {
            copy(file, from, to, aside, 0);
            aside.force();
        } catch (IOException failure) {
            context.store().delete(path);
            throw failure;
        }
        context.store().syncDirectory(context.directory());
    }

    private static void copy(StoreFile file, int from, int to, StoreFile target, int position)
            throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(Math.min(COPY_BYTES, Math.max(0, to - from)));
        for (int at = from; at < to; at += copy.limit()) {
            copy.clear().limit(Math.min(copy.capacity(), to - at));
            file.read(copy, at);
            target.write(copy.flip(), position + (at - from));
        }
    }

    private void cutFrom(int first, String reason) throws IOException {
        for (int i = found.size() - 1; i >= first; i--) {
            SegmentFiles files = found.get(i);
            try (StoreFile file = context.store().open(files.log(), FileStore.Open.READ)) {
                notes.cutBytes += file.size();
            }
            if (cutsDurableRecords() || notes.cutEmptiedSegment) {
                saveSegment(files);
            } else {
                context.store().delete(files.renameAway(context.store()));
            }
            notes.noteCut(reason);
        }
    }
}

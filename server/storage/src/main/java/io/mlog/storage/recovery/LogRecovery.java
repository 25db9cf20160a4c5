package io.mlog.storage.recovery;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.KeptSegment;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import io.mlog.storage.segment.SegmentLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a log from disk, and reads only the data after the recovery point. The data before that
 * point was fsynced and verified. The data after it may be torn: the log is truncated after the
 * last whole batch with a valid checksum, and the remaining data after the point is rewritten and
 * fsynced. The rewrite is needed because an fsync of the previous process may have failed, after
 * which pages that never reached the disk look clean.
 *
 * <p>Missing or wrong data <em>before</em> the recovery point is corruption. It is reported, left
 * unchanged and never served, and its offsets are not reused. Without a recovery point, an invalid
 * batch counts as corruption in a closed segment, and as a torn tail in the last segment.
 *
 * <p>An instance is used once, by one thread. Recovery blocks.
 */
public final class LogRecovery {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogRecovery.class);
    private static final int COPY_BYTES = 256 << 10;

    private final LogContext context;
    private final LogConfig config;
    private final @Nullable RecoveryPoint point;
    private final boolean stoppedCleanly;
    private final long journaledOffset;
    private final RecoveryNotes notes = new RecoveryNotes();
    private final SegmentListing listing;
    private final SegmentOpener opener;
    private LeaderEpochs savedEpochs = LeaderEpochs.EMPTY;

    /**
     * @param point null if this log has no recovery point
     * @param stoppedCleanly whether the clean shutdown marker was found
     * @param journaledOffset the end offset of the log's last journal entry, or 0
     */
    public LogRecovery(
            LogContext context,
            LogConfig config,
            @Nullable RecoveryPoint point,
            boolean stoppedCleanly,
            long journaledOffset) {
        this.context = context;
        this.config = config;
        this.point = point;
        this.stoppedCleanly = stoppedCleanly;
        this.journaledOffset = journaledOffset;
        this.listing = new SegmentListing(context);
        this.opener = new SegmentOpener(context, config, listing, notes);
    }

    /**
     * A recovered log. The changes that recovery made may not be durable until {@link #fsync}.
     *
     * @param files the files in the log's directory before recovery changed anything
     * @param epochs the leader epochs of the log's batches
     * @param unsynced the segments to fsync before the log is used
     * @param savedEpochs the leader epochs in the epochs file; the same object as {@code epochs} if
     *     the file is up to date
     */
    public record Recovered(
            LogContext context,
            List<Path> files,
            List<Segment> segments,
            List<Segment> unsynced,
            LeaderEpochs epochs,
            LeaderEpochs savedEpochs,
            long logStartOffset,
            FirstSegmentMark mark,
            RecoveryReport report) {
        /** Whether the log starts and ends exactly at this recovery point, and needed no repair. */
        public boolean isUnchangedSince(RecoveryPoint point) {
            return unsynced.size() == 1
                    && unsynced.getFirst() == segments.getLast()
                    && segments.getLast().baseOffset() == point.durable().segmentBase()
                    && segments.getLast().end().position() == point.durable().position()
                    && logStartOffset == point.logStartOffset()
                    && report.cutReason().isEmpty()
                    && report.damages().isEmpty();
        }

        public void fsync() throws IOException {
            if (!report.clean()) {
                context.store().syncDirectory(context.directory());
            }
            for (Segment segment : unsynced) {
                segment.fsync();
            }
        }
    }

    /** The state of a new log with deferred files, which needs no I/O. */
    public static Recovered empty(LogContext context) throws IOException {
        return new Recovered(
                context,
                List.of(),
                List.of(Segment.create(context.store(), context.files(0))),
                List.of(),
                LeaderEpochs.EMPTY,
                LeaderEpochs.EMPTY,
                0,
                new FirstSegmentMark(context, FirstSegmentMark.NONE),
                new RecoveryNotes().report());
    }

    public Recovered run() throws IOException {
        try {
            return recover();
        } catch (IOException | RuntimeException e) {
            notes.closeFiles(e);
            throw e;
        }
    }

    private Recovered recover() throws IOException {
        List<SegmentFiles> found = dropBelowStart(listing.read());
        boolean epochsKnown = listing.has(LeaderEpochs.FILE) && readEpochs();
        long start = point == null ? 0 : point.logStartOffset();
        // After a crash, retention may have deleted segments since the last checkpoint.
        if (!found.isEmpty()
                && found.get(0).baseOffset() > start
                && (point == null || !stoppedCleanly)) {
            start =
                    Math.min(
                            found.get(0).baseOffset(),
                            listing.firstKept(start).orElse(Long.MAX_VALUE));
        }
        open(found);
        if (notes.endOffset() < start) {
            restartAt(start);
        }
        if (start < notes.segments.getFirst().baseOffset()) {
            opener.replaceMissingStart(start);
        }
        if (!epochsKnown || lacksFirstEpochs(start)) {
            readEpochsFromBatches();
        }
        LeaderEpochs epochs = notes.epochs.endingAt(notes.endOffset()).startingAt(start);
        saveEpochs(epochs);
        return new Recovered(
                context,
                listing.files(),
                notes.segments,
                notes.unforced,
                epochs,
                savedEpochs,
                start,
                listing.mark(),
                notes.report());
    }

    /**
     * Saves the leader epochs, because the scanned records count as flushed from now on, and the
     * next start reads their epochs only from the epochs file. On a full disk, the first flush
     * saves them instead. Until then, the recovery point does not advance ({@link
     * io.mlog.storage.log.LogFlush#epochsAreSaved}).
     */
    private void saveEpochs(LeaderEpochs epochs) throws IOException {
        if (epochs == savedEpochs || epochs.encode().equals(savedEpochs.encode())) {
            savedEpochs = epochs;
            return;
        }
        try {
            CheckedFile.replace(
                    context.store(),
                    context.directory().resolve(LeaderEpochs.FILE),
                    FileKind.LEADER_EPOCHS,
                    epochs.encode());
            savedEpochs = epochs;
        } catch (NoSpaceException full) {
            LOGGER.warn(
                    "cannot save the leader epochs of {} yet: {}",
                    context.topicPartition(),
                    full.getMessage());
        }
    }

    /**
     * Deletes segments whose removal was not durable. They may be torn, because a segment can be
     * dropped before it was ever fsynced. If the log was empty at the recovery point, a segment
     * that begins below that point is left over from before the log restarted there.
     */
    private List<SegmentFiles> dropBelowStart(List<SegmentFiles> found) throws IOException {
        if (point == null) {
            return found;
        }
        long start = point.logStartOffset();
        List<SegmentFiles> kept = new ArrayList<>();
        for (int i = 0; i < found.size(); i++) {
            SegmentFiles each = found.get(i);
            boolean whollyBelow = i + 1 < found.size() && found.get(i + 1).baseOffset() <= start;
            if (!whollyBelow && !(each.baseOffset() < start && point.isEmptyThere())) {
                kept.add(each);
                continue;
            }
            listing.advanceMark(whollyBelow ? found.get(i + 1).baseOffset() : start);
            if (whollyBelow && context.keepsSegments().getAsBoolean()) {
                KeptSegment segment = KeptSegment.read(context.store(), each);
                each.moveOutOfLog(
                        context.store(),
                        segment.file(context.directory(), KeptSegment.IN_LOG_DIRECTORY));
            } else {
                context.store().delete(each.renameAway(context.store()));
            }
        }
        return kept;
    }

    /**
     * The epochs of deleted records may have been removed from the file before the new log start
     * offset was durable. Those records then reappear, and followers need their epochs to detect
     * divergence.
     */
    private boolean lacksFirstEpochs(long start) {
        return notes.epochs.first().offset() > start
                && notes.endOffset() > start
                && notes.damages.isEmpty();
    }

    /** Reads the epochs file. Returns false if the file is missing or corrupt. */
    private boolean readEpochs() throws IOException {
        Path file = context.directory().resolve(LeaderEpochs.FILE);
        try {
            savedEpochs =
                    LeaderEpochs.decode(
                            CheckedFile.read(context.store(), file, FileKind.LEADER_EPOCHS));
            notes.epochs = savedEpochs;
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (DamagedFileException e) {
            notes.damages.add(e.damage());
        } catch (UnreadableFileException e) {
            notes.damages.add(
                    new Damage(file.toString(), 0, -1, "a readable file", "an I/O error"));
        } catch (IllegalArgumentException e) {
            String found = String.valueOf(e.getMessage());
            notes.damages.add(
                    new Damage(file.toString(), 16, -1, "increasing leader epochs", found));
        }
        return false;
    }

    private void readEpochsFromBatches() throws IOException {
        notes.epochs = LeaderEpochs.EMPTY;
        for (Segment segment : notes.segments) {
            ByteBuffer window = ByteBuffer.allocate(Math.min(COPY_BYTES, segment.end().position()));
            BatchWalk walk =
                    new BatchWalk(
                            segment.file(),
                            segment.path(),
                            segment.first(),
                            segment.end().position(),
                            window);
            try {
                while (walk.next()) {
                    notes.noteEpoch(walk);
                }
            } catch (CorruptBatchException e) {
                notes.damages.add(e.damage());
            }
        }
    }

    private void open(List<SegmentFiles> found) throws IOException {
        int from = firstToScan(found);
        for (int i = 0; i < from; i++) {
            notes.segments.add(opener.openTrusted(found.get(i), found.get(i + 1).baseOffset()));
        }
        if (point != null && from < found.size() && matchesCleanShutdown(point, found, from)) {
            notes.clean = true;
            openActiveUnscanned(found.get(from), point.durable().offset());
            return;
        }
        new TailScan(context, config, point, journaledOffset, opener, notes, found, from).run();
    }

    /** The index of the segment that contains the recovery point; 0 if all must be scanned. */
    private int firstToScan(List<SegmentFiles> found) {
        if (point == null) {
            return 0;
        }
        int first = 0;
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i).baseOffset() <= point.durable().segmentBase()) {
                first = i;
            }
        }
        return first;
    }

    private boolean matchesCleanShutdown(RecoveryPoint point, List<SegmentFiles> found, int last)
            throws IOException {
        if (!stoppedCleanly || last != found.size() - 1) {
            return false;
        }
        SegmentFiles files = found.get(last);
        try (StoreFile file = context.store().open(files.log(), FileStore.Open.READ)) {
            return files.baseOffset() == point.durable().segmentBase()
                    && file.size() == point.durable().position();
        }
    }

    /** Opens the active segment after a clean shutdown, when its end offset is known. */
    private void openActiveUnscanned(SegmentFiles files, long endOffset) throws IOException {
        StoreFile file = notes.open(context.store(), files);
        int size = SegmentOpener.size(files.log(), file);
        SegmentLoad load = opener.walk(files, file, size, Integer.MAX_VALUE, walk -> {});
        if (load.damage() != null) {
            notes.damages.add(load.damage());
        }
        SegmentLoad known = load.endingAt(new BatchBoundary(endOffset, size));
        long modified = context.store().lastModifiedMs(files.log());
        notes.segments.add(Segment.active(context.store(), files, file, known, modified));
    }

    /**
     * Replaces a log that ends below its start offset, and so has no readable records, with an
     * empty log.
     */
    private void restartAt(long offset) throws IOException {
        listing.advanceMark(offset);
        for (Segment segment : notes.segments) {
            Path dropped = segment.files().renameAway(context.store());
            segment.closeUnlessHeld();
            context.store().delete(dropped);
        }
        notes.segments.clear();
        notes.unforced.clear();
        opener.startAt(offset);
    }
}

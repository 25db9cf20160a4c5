package io.mlog.storage.inspect;

import io.mlog.storage.Checkpoints;
import io.mlog.storage.PartitionDirectories;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.ProducerSnapshots;
import io.mlog.storage.recovery.FirstSegmentMark;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.recovery.UnfinishedSwaps;
import io.mlog.storage.runs.Run;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the files of one partition agree with each other and with the data directory's
 * checkpoints. One use, one thread.
 */
final class PartitionCheck {
    private final FileStore store;
    private final Path directory;
    private final DirectoryCheck.Checkpointed known;
    private final Contents contents;
    private final TransactionCheck transactions;
    private final CheckReport report;
    private final ByteBuffer window;
    private @Nullable LeaderEpochs epochs;
    private @Nullable RecoveryPoint point;
    private @Nullable BatchBoundary end;

    PartitionCheck(
            FileStore store,
            Path directory,
            DirectoryCheck.Checkpointed known,
            Contents contents,
            CheckReport report,
            ByteBuffer window) {
        this.store = store;
        this.directory = directory;
        this.known = known;
        this.contents = contents;
        this.transactions = new TransactionCheck(store, report, known.stoppedCleanly());
        this.report = report;
        this.window = window;
    }

    void run() throws IOException {
        report.partition();
        List<SegmentFiles> segments = segments();
        List<Path> snapshots = new ArrayList<>();
        List<Path> files = store.list(directory);
        for (Path file : files) {
            if (snapshotOffset(file).isPresent()) {
                snapshots.add(file);
            } else if (Run.isRun(file)) {
                RunCheck.of(store, file, null).ifPresent(report::finding);
            }
        }
        PartitionName name = name();
        point = point(name);
        epochs = epochs();
        transactions.startAt(point == null ? 0 : point.logStartOffset());
        snapshots.removeIf(file -> !readSnapshot(file));
        checkStart(segments, files);
        checkSegments(segments);
        checkPoint(segments);
        if (name != null) {
            checkWithin(
                    Checkpoints.HIGH_WATERMARKS,
                    "a high watermark",
                    known.highWatermarks().get(name));
            CleanerOffset cleaned = known.cleaned().get(name);
            checkWithin(
                    Checkpoints.CLEANER_OFFSETS,
                    "a first dirty offset",
                    cleaned == null ? null : cleaned.offset());
        }
        if (end != null) {
            long endOffset = end.offset();
            snapshots.forEach(file -> checkSnapshotWithin(file, endOffset));
            transactions.finish(directory, endOffset);
        }
    }

    /** The segments as the next start sees them, which finishes a begun compaction. */
    private List<SegmentFiles> segments() throws IOException {
        List<SegmentFiles> segments = SegmentFiles.list(store, directory, "");
        for (SegmentFiles swap : SegmentFiles.list(store, directory, SegmentFiles.SWAP)) {
            Long end = UnfinishedSwaps.end(store, swap);
            if (end != null || !store.exists(swap.at("").log())) {
                segments.removeIf(old ->
                        old.baseOffset() >= swap.baseOffset()
                                && end != null
                                && old.baseOffset() < end);
                segments.add(swap);
            }
        }
        segments.sort(Comparator.comparingLong(SegmentFiles::baseOffset));
        return segments;
    }

    private @Nullable PartitionName name() {
        Path file = directory.resolve(PartitionDirectories.METADATA);
        try {
            return PartitionDirectories.readName(store, file, directory);
        } catch (IOException e) {
            report.unreadable(file, e);
            return null;
        }
    }

    /** Null when no recovery point is available; a log that was never checkpointed has one at 0. */
    private @Nullable RecoveryPoint point(@Nullable PartitionName name) {
        if (name == null || known.points() == null) {
            return null;
        }
        RecoveryPoint stored = known.points().get(name);
        return stored != null
                ? stored
                : new RecoveryPoint(name.topicId(), new LogPosition(0, 0, 0), 0);
    }

    private @Nullable LeaderEpochs epochs() {
        Path file = directory.resolve(LeaderEpochs.FILE);
        try {
            return LeaderEpochs.decode(CheckedFile.read(store, file, FileKind.LEADER_EPOCHS));
        } catch (NoSuchFileException e) {
            if (point != null && point.durable().position() > 0) {
                report.unreadable(file, e);
            }
        } catch (IOException e) {
            report.unreadable(file, e);
        } catch (IllegalArgumentException e) {
            report.finding(DirectoryCheck.body(file, "increasing leader epochs", e));
        }
        return null;
    }

    private void checkSegments(List<SegmentFiles> segments) {
        for (int i = 0; i < segments.size(); i++) {
            SegmentFiles files = segments.get(i);
            boolean closed = i < segments.size() - 1;
            if (i > 0 && end != null && end.offset() != files.baseOffset()) {
                report.tell(
                        mustBeThere(files.baseOffset()),
                        new Damage(
                                files.log().toString(),
                                0,
                                end.offset(),
                                "a segment that begins at offset " + end.offset(),
                                "a segment that begins at offset " + files.baseOffset()));
            }
            checkSegment(files, closed);
        }
    }

    /** After a crash, retention may have dropped segments since the last checkpoint. */
    private void checkStart(List<SegmentFiles> segments, List<Path> files) {
        if (point == null || segments.isEmpty()) {
            return;
        }
        long start =
                known.stoppedCleanly()
                        ? point.logStartOffset()
                        : Math.max(
                                point.logStartOffset(),
                                FirstSegmentMark.offsetIn(files, segments).orElse(Long.MAX_VALUE));
        SegmentFiles first = segments.getFirst();
        if (first.baseOffset() > start) {
            report.finding(
                    new Damage(
                            first.log().toString(),
                            0,
                            start,
                            "a segment that begins at offset " + start + " or below",
                            "a segment that begins at offset " + first.baseOffset()));
        }
    }

    private void checkSegment(SegmentFiles files, boolean closed) {
        DurableExtent extent =
                new DurableExtent(
                        durableBytes(files.baseOffset(), closed), closed, known.stoppedCleanly());
        transactions.segment(files);
        ContentCheck content = new ContentCheck(files.log(), contents, transactions);
        try {
            SegmentCheck.Outcome outcome =
                    new SegmentCheck(store, files, extent, epochs, content, report, window).run();
            end = outcome.end();
            if (!extent.whole()) {
                checkReach(files, outcome, extent.durableBytes());
            } else if (!closed && point != null) {
                checkStop(files, outcome.sizeBytes(), point.durable());
            }
        } catch (IOException e) {
            end = null;
            report.unreadable(files.log(), e);
        }
    }

    /** How much of a segment must be good, by the same rules as recovery. */
    private int durableBytes(long baseOffset, boolean closed) {
        if (known.stoppedCleanly()) {
            return DurableExtent.WHOLE;
        }
        if (point == null) {
            return closed ? DurableExtent.WHOLE : 0;
        }
        LogPosition durable = point.durable();
        int before = baseOffset < durable.segmentBase() ? DurableExtent.WHOLE : 0;
        return baseOffset == durable.segmentBase() ? durable.position() : before;
    }

    private boolean mustBeThere(long baseOffset) {
        return known.stoppedCleanly()
                || point == null
                || baseOffset <= point.durable().segmentBase();
    }

    /** The recovery point has to be a boundary of its segment. */
    private void checkReach(SegmentFiles files, SegmentCheck.Outcome outcome, int durableBytes) {
        if (point == null || durableBytes == 0) {
            return;
        }
        LogPosition durable = point.durable();
        if (outcome.sizeBytes() < durableBytes) {
            report.finding(
                    new Damage(
                            files.log().toString(),
                            outcome.sizeBytes(),
                            -1,
                            durableBytes + " bytes up to offset " + durable.offset(),
                            outcome.sizeBytes() + " bytes"));
        }
        BatchBoundary found = outcome.atReach();
        if (found != null
                && (found.position() != durable.position() || found.offset() != durable.offset())) {
            report.finding(
                    pointDamage(
                            "offset " + found.offset() + " at position " + found.position(),
                            durable));
        }
    }

    /** After a clean stop the end of the last segment is known. */
    private void checkStop(SegmentFiles files, int sizeBytes, LogPosition stop) {
        if (files.baseOffset() != stop.segmentBase() || sizeBytes != stop.position()) {
            report.finding(
                    new Damage(
                            files.log().toString(),
                            Math.min(sizeBytes, stop.position()),
                            stop.offset(),
                            "the end recorded at shutdown, position "
                                    + stop.position()
                                    + " of segment "
                                    + stop.segmentBase(),
                            "the end at position " + sizeBytes));
        } else if (end != null && end.offset() != stop.offset()) {
            report.finding(pointDamage("offset " + end.offset() + " at the end", stop));
        }
    }

    private Damage pointDamage(String expected, LogPosition found) {
        return new Damage(
                pointsFile().toString(),
                0,
                found.offset(),
                expected + " of " + directory.getFileName(),
                "offset " + found.offset() + " at position " + found.position());
    }

    private Path pointsFile() {
        return directory.resolveSibling(Checkpoints.RECOVERY_POINTS);
    }

    private void checkPoint(List<SegmentFiles> segments) {
        if (point == null) {
            return;
        }
        LogPosition durable = point.durable();
        boolean there =
                segments.stream().anyMatch(files -> files.baseOffset() == durable.segmentBase());
        // Retention may have dropped this segment since; then all older ones are gone, too.
        boolean dropped =
                !segments.isEmpty() && segments.getFirst().baseOffset() > durable.segmentBase();
        if (durable.position() > 0 && !there && !dropped) {
            Path missing = new SegmentFiles(directory, durable.segmentBase()).log();
            report.unreadable(missing, new NoSuchFileException(missing.toString()));
        }
        if (end != null && point.logStartOffset() > end.offset()) {
            report.tell(
                    known.stoppedCleanly(),
                    new Damage(
                            pointsFile().toString(),
                            0,
                            point.logStartOffset(),
                            "a log start offset for "
                                    + directory.getFileName()
                                    + " of at most "
                                    + end.offset(),
                            String.valueOf(point.logStartOffset())));
        }
    }

    /** An offset that a checkpoint of the data directory names must be in the log. */
    private void checkWithin(String checkpoint, String what, @Nullable Long offset) {
        long most = end == null ? Long.MAX_VALUE : end.offset();
        if (offset != null && (offset < 0 || offset > most)) {
            report.tell(
                    offset < 0 || known.stoppedCleanly(),
                    new Damage(
                            directory.resolveSibling(checkpoint).toString(),
                            0,
                            offset,
                            what + " for " + directory.getFileName() + " of at most " + most,
                            String.valueOf(offset)));
        }
    }

    private static OptionalLong snapshotOffset(Path file) {
        return SegmentFiles.number(file, ProducerSnapshots.PREFIX, ProducerSnapshots.ENDING);
    }

    /** Snapshots are never forced, and are rebuilt when wrong, so a crash explains damage. */
    private boolean readSnapshot(Path file) {
        long offset = snapshotOffset(file).orElseThrow();
        try {
            ByteBuffer body = CheckedFile.read(store, file, FileKind.PRODUCERS);
            long found = body.remaining() < Long.BYTES ? -1 : body.getLong();
            if (found != offset) {
                throw CheckedFile.damaged(file, 16, "offset " + offset, "offset " + found);
            }
            contents.openTransactions(body.slice())
                    .ifPresent(open -> transactions.expect(file, offset, open));
            return true;
        } catch (IOException e) {
            report.tell(known.stoppedCleanly(), CheckReport.asDamage(file, e));
        } catch (IllegalArgumentException e) {
            report.finding(DirectoryCheck.body(file, "a producer snapshot", e));
        }
        return false;
    }

    private void checkSnapshotWithin(Path file, long endOffset) {
        long offset = snapshotOffset(file).orElseThrow();
        if (offset > endOffset) {
            report.tell(
                    known.stoppedCleanly(),
                    CheckReport.asDamage(
                            file,
                            CheckedFile.damaged(
                                    file,
                                    16,
                                    "an offset of at most the log end offset " + endOffset,
                                    offset)));
        }
    }
}

package io.mlog.storage.inspect;

import io.mlog.storage.Checkpoints;
import io.mlog.storage.CleanerOffsetsFile;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.DirectoryMetadata;
import io.mlog.storage.HighWatermarksFile;
import io.mlog.storage.PartitionDirectories;
import io.mlog.storage.RecoveryPointsFile;
import io.mlog.storage.TrustedTimeFile;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.HeldLockException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks a data directory that no broker is using: every batch, every index entry, every checkpoint
 * and mark, and whether they agree. Changes nothing. Needs memory for the checkpoints and one index
 * of transactions only, whatever sizes a damaged file claims.
 *
 * <p>Unfinished work that a kill or a loss of power leaves and the next start repairs is reported
 * as notes. One use, one thread; blocks.
 */
public final class DirectoryCheck {
    private static final int WINDOW_BYTES = 256 << 10;

    private final FileStore store;
    private final Path root;
    private final CheckReport report;
    private final DirectoryMetadata metadata;
    private final PartitionDirectories directories;

    /** Reports findings to {@code listener} while the check runs. */
    public DirectoryCheck(FileStore store, Path root, CheckListener listener) {
        this.store = store;
        this.root = root;
        this.report = new CheckReport(listener);
        this.metadata = new DirectoryMetadata(store, root);
        this.directories = new PartitionDirectories(store, root);
    }

    /**
     * The checkpoints of the directory about all partitions.
     *
     * @param points null when they cannot be read; the next start treats them the same way
     */
    record Checkpointed(
            boolean stoppedCleanly,
            @Nullable Map<PartitionName, RecoveryPoint> points,
            Map<PartitionName, Long> highWatermarks,
            Map<PartitionName, CleanerOffset> cleaned) {}

    /** A check of files that another module keeps in the directory. */
    @FunctionalInterface
    public interface OtherCheck {
        /** Reports findings to {@code report}. */
        void run(Path root, boolean holdsPartitions, CheckListener report) throws IOException;
    }

    /**
     * Checks everything.
     *
     * @param others checks that run under the same lock
     * @throws IOException when this is no data directory, or a broker is using it
     */
    public CheckTotals run(OtherCheck... others) throws IOException {
        return run(Contents.UNKNOWN, others);
    }

    /** The same, and what {@code contents} can read, too. */
    public CheckTotals run(Contents contents, OtherCheck... others) throws IOException {
        if (!store.isDirectory(root)) {
            throw new NoSuchFileException(root.toString(), null, "the directory does not exist");
        }
        try (Closeable _ = lock()) {
            List<Path> partitions = partitions();
            boolean identified = store.exists(root.resolve(DirectoryMetadata.IDENTITY));
            if (partitions.isEmpty() && !identified) {
                throw new IOException(root + " is not an mlog data directory");
            }
            boolean hasJournal = checkIdentity();
            Checkpointed known = readMarks(!partitions.isEmpty());
            DeferredLogs deferred = deferredLogs(known.points());
            if (hasJournal) {
                new JournalCheck(store, root, known.points(), deferred, report).run();
            }
            deferred.names().forEach(name -> checkDeferred(deferred, name, partitions));
            ByteBuffer window = ByteBuffer.allocateDirect(WINDOW_BYTES);
            for (Path partition : partitions) {
                new PartitionCheck(store, partition, known, contents, report, window).run();
            }
            for (OtherCheck other : others) {
                other.run(root, !partitions.isEmpty() || !deferred.names().isEmpty(), report);
            }
            return report.totals();
        }
    }

    /**
     * Keeps brokers out while their directory is read; a copied directory may have no lock file.
     */
    private Closeable lock() throws IOException {
        Path file = root.resolve(DataDirectory.LOCK);
        if (!store.exists(file)) {
            return () -> {};
        }
        try {
            return store.lockForReading(file);
        } catch (HeldLockException e) {
            throw new IOException(
                    "data directory "
                            + root
                            + " cannot be checked while a broker uses it ("
                            + e.getMessage()
                            + "): stop the broker, or check a copy",
                    e);
        }
    }

    private List<Path> partitions() throws IOException {
        List<Path> all = new ArrayList<>();
        for (Path path : store.list(root)) {
            boolean lostItsName =
                    !PartitionDirectories.isOutOfUse(path)
                            && store.isDirectory(path)
                            && holdsSegments(path);
            if (directories.isInUse(path) || lostItsName) {
                all.add(path);
            }
        }
        return all;
    }

    /** The logs whose files the next start would create or complete. */
    private DeferredLogs deferredLogs(@Nullable Map<PartitionName, RecoveryPoint> points) {
        DeferredLogs deferred = new DeferredLogs(store, root);
        try {
            deferred.read();
        } catch (IOException e) {
            report.unreadable(root.resolve(DeferredLogs.FILE), e);
        }
        if (points != null) {
            points.forEach((name, point) -> {
                if (point.durable().offset() > 0) {
                    deferred.remove(name);
                }
            });
        }
        return deferred;
    }

    /** Counts a log with missing or unfinished files, and takes it out of {@code partitions}. */
    private void checkDeferred(DeferredLogs deferred, PartitionName name, List<Path> partitions) {
        Path directory = deferred.directory(name);
        Path file = directory.resolve(PartitionName.FILE);
        try {
            var _ = PartitionDirectories.readName(store, file);
        } catch (IOException e) {
            report.partition();
            if (store.exists(directory)) {
                partitions.remove(directory);
                report.note(CheckReport.asDamage(file, e));
            }
        }
    }

    private boolean holdsSegments(Path directory) throws IOException {
        return store.list(directory).stream()
                .anyMatch(file -> SegmentFiles.number(file, "", SegmentFiles.LOG).isPresent());
    }

    private Checkpointed readMarks(boolean holdsPartitions) {
        if (number(DirectoryMetadata.BOOT_EPOCH, FileKind.BOOT_EPOCH) == null && holdsPartitions) {
            missing(DirectoryMetadata.BOOT_EPOCH);
        }
        checkTrustedTime();
        boolean clean = number(DirectoryMetadata.CLEAN_STOP, FileKind.STOP_MARKER) != null;
        return new Checkpointed(
                clean,
                points(holdsPartitions),
                highWatermarks(clean && holdsPartitions),
                cleanerOffsets());
    }

    /** Earlier releases wrote no such file. */
    private void checkTrustedTime() {
        Path file = root.resolve(TrustedTimeFile.FILE);
        try {
            if (store.exists(file)) {
                var _ = CheckedFile.read(store, file, FileKind.TRUSTED_TIME);
            }
        } catch (IOException e) {
            report.unreadable(file, e);
        }
    }

    /** Returns whether the next start replays a journal. Earlier builds wrote no copy. */
    private boolean checkIdentity() {
        DirectoryMetadata.Identity identity = identity(root.resolve(DirectoryMetadata.IDENTITY));
        Path file = root.resolve(DirectoryMetadata.IDENTITY_COPY);
        DirectoryMetadata.Identity copy = store.exists(file) ? identity(file) : null;
        return identity != null ? identity.hasJournal() : copy != null && copy.hasJournal();
    }

    private DirectoryMetadata.@Nullable Identity identity(Path file) {
        try {
            return metadata.readIdentity(file);
        } catch (IOException e) {
            report.unreadable(file, e);
            return null;
        }
    }

    /** Null when the file is missing; an unreadable one is reported and counts as present. */
    private @Nullable Long number(String name, FileKind kind) {
        Path file = root.resolve(name);
        try {
            return metadata.readLong(file, kind);
        } catch (IOException e) {
            report.unreadable(file, e);
            return kind == FileKind.STOP_MARKER ? null : Long.valueOf(-1);
        }
    }

    private @Nullable Map<PartitionName, RecoveryPoint> points(boolean holdsPartitions) {
        Path file = root.resolve(Checkpoints.RECOVERY_POINTS);
        try {
            return RecoveryPointsFile.decode(
                    CheckedFile.read(store, file, FileKind.RECOVERY_POINTS));
        } catch (NoSuchFileException e) {
            if (holdsPartitions) {
                missing(Checkpoints.RECOVERY_POINTS);
            }
        } catch (IOException e) {
            report.unreadable(file, e);
        } catch (IllegalArgumentException e) {
            report.finding(body(file, "recovery points", e));
        }
        return null;
    }

    private Map<PartitionName, Long> highWatermarks(boolean mustBeThere) {
        Path file = root.resolve(Checkpoints.HIGH_WATERMARKS);
        try {
            return HighWatermarksFile.decode(
                    CheckedFile.read(store, file, FileKind.HIGH_WATERMARKS));
        } catch (NoSuchFileException e) {
            if (mustBeThere) {
                missing(Checkpoints.HIGH_WATERMARKS);
            }
        } catch (IOException e) {
            report.unreadable(file, e);
        } catch (IllegalArgumentException e) {
            report.finding(body(file, "high watermarks", e));
        }
        return Map.of();
    }

    /** The file is missing before the first compaction. */
    private Map<PartitionName, CleanerOffset> cleanerOffsets() {
        Path file = root.resolve(Checkpoints.CLEANER_OFFSETS);
        try {
            return CleanerOffsetsFile.decode(
                    CheckedFile.read(store, file, FileKind.CLEANER_OFFSETS));
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (IOException e) {
            report.unreadable(file, e);
        } catch (IllegalArgumentException e) {
            report.finding(body(file, "cleaner offsets", e));
        }
        return Map.of();
    }

    static Damage body(Path file, String expected, IllegalArgumentException why) {
        return new Damage(file.toString(), 16, -1, expected, String.valueOf(why.getMessage()));
    }

    private void missing(String name) {
        Path file = root.resolve(name);
        report.unreadable(file, new NoSuchFileException(file.toString()));
    }
}

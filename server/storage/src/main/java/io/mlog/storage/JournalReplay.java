package io.mlog.storage;

import io.mlog.model.Plural;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.journal.JournalEntry;
import io.mlog.storage.journal.JournalReader;
import io.mlog.storage.journal.JournalState;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the entries of the journal that a crash left into their segments, at the positions where
 * they were appended. The ordinary recovery of each log then checks and fsyncs everything after its
 * recovery point. A replay can be repeated any number of times, and the journal is kept until every
 * log with entries is recovered.
 *
 * <p>Entries are written even if the segment seems to have them: after a failed fsync, the page
 * cache can hold bytes that never reach the disk. Any thread; blocks.
 */
final class JournalReplay {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

    private final FileStore store;
    private final JournalDirectory files;
    private final Journal journal;
    private final PartitionDirectories directories;
    private final Checkpoints checkpoints;
    private final DeferredRecovery deferred;
    private final JournalOwners owners;

    // Filled by run, before other threads use this object.
    private final Map<PartitionName, Target> targets = new LinkedHashMap<>();
    private boolean corrupt;
    private boolean lacksDeferredLogs;

    /** The directories of all partitions; null until a partition is not where its name says. */
    private @Nullable Map<PartitionName, Path> found;

    /** A partition that has entries. Guarded by the enclosing object. */
    private static final class Target {
        /** Null if the partition has been deleted. */
        final @Nullable Path directory;

        final @Nullable LogPosition recoveryPoint;
        final Set<Long> writtenSegments = new TreeSet<>();

        /** Whether the journal has the log from its beginning, and its files may be missing. */
        final boolean createsFiles;

        long lastRound;
        long endOffset;

        /** Whether the entries still have to be written. */
        boolean pending = true;

        /** Why the last attempt failed; null once that has been reported. */
        @Nullable IOException failure;

        @Nullable StoreFile segment;
        long segmentBase = -1;

        Target(@Nullable Path directory, @Nullable RecoveryPoint point, boolean createsFiles) {
            this.createsFiles = createsFiles;
            this.directory = directory;
            this.recoveryPoint = point == null ? null : point.durable();
        }
    }

    JournalReplay(
            JournalDirectory files,
            Journal journal,
            PartitionDirectories directories,
            Checkpoints checkpoints,
            DeferredRecovery deferred,
            KeptDirectories kept) {
        this.store = files.store();
        this.files = files;
        this.journal = journal;
        this.directories = directories;
        this.checkpoints = checkpoints;
        this.deferred = deferred;
        this.owners = new JournalOwners(files, kept);
    }

    /**
     * Replays the journal and hands it over to {@link Journal}. A partition that cannot be written
     * does not affect the others.
     *
     * @param knowsDeferredLogs false if their list is corrupt or lost
     * @throws IOException if the journal cannot be read
     */
    synchronized void run(boolean knowsDeferredLogs) throws IOException {
        lacksDeferredLogs = !knowsDeferredLogs;
        try {
            if (store.isDirectory(files.path())) {
                files.settleState();
                corrupt = files.isUnreplayed();
            }
            JournalState state = replay();
            if (state != null && !corrupt && lacksSpace()) {
                long last = state.head();
                for (Target target : targets.values()) {
                    last = Math.max(last, target.lastRound);
                }
                files.deleteAfter(last);
                replayAgain();
            }
            journal.inherit(state, corrupt);
        } catch (IOException e) {
            throw new IOException(
                    "cannot read the journal in %s (%s): repair the disk or the permissions. To start without the journal, move that directory away; records that exist only in the journal are then lost"
                            .formatted(files.path(), FileFailure.reason(e)),
                    e);
        }
        targets.forEach((name, target) ->
                journal.inheritEntries(name, target.lastRound, target.directory != null));
        long written =
                targets.values().stream().filter(each -> !each.writtenSegments.isEmpty()).count();
        if (written > 0) {
            LOG.info("replayed the journal into {}", Plural.of(written, "partition"));
        }
    }

    private boolean lacksSpace() {
        return targets.values().stream().anyMatch(each -> each.failure instanceof NoSpaceException);
    }

    /** Writes the entries of the partitions for which that has failed. */
    private void replayAgain() throws IOException {
        targets.values().forEach(each -> each.failure = null);
        replay();
    }

    private @Nullable JournalState replay() throws IOException {
        JournalReader.Listener listener =
                new JournalReader.Listener() {
                    @Override
                    public void entry(JournalEntry entry) throws IOException {
                        apply(entry);
                    }

                    @Override
                    public void corrupt(Damage damage) {
                        corrupt = true;
                        LOG.error(
                                "the journal is corrupt, so acknowledged records may be missing on this broker: {}. The replicas of this broker leave the ISR until they have caught up",
                                damage);
                    }

                    @Override
                    public void usesCopy(Damage damage) {
                        LOG.warn("using the copy of the journal's state: {}", damage);
                    }

                    @Override
                    public void torn(Damage damage) {
                        LOG.warn(
                                "ignoring the invalid last write of the journal: {}. This is expected if a crash interrupted the write, because its records were not yet acknowledged as durable. If the disk corrupted the write later, acknowledged records may be missing on this broker",
                                damage);
                    }
                };
        try {
            JournalReader reader = new JournalReader(files, listener);
            JournalState state =
                    DescriptorWait.call(() -> Optional.ofNullable(reader.run())).orElse(null);
            targets.values().forEach(target -> target.pending &= target.failure != null);
            return state;
        } finally {
            targets.values().forEach(JournalReplay::closeSegment);
        }
    }

    private void apply(JournalEntry entry) throws IOException {
        Target target = targets.get(entry.name());
        if (target == null) {
            target = target(entry);
            targets.put(entry.name(), target);
        }
        target.lastRound = entry.roundAddress();
        target.endOffset = entry.endOffset();
        if (target.directory != null
                && target.pending
                && target.failure == null
                && !isBefore(entry, target.recoveryPoint)) {
            try {
                write(entry, target, target.directory);
            } catch (IOException e) {
                target.failure = e;
            }
        }
    }

    private Target target(JournalEntry first) throws IOException {
        PartitionName name = first.name();
        boolean fromBeginning = first.segmentBase() == 0 && first.position() == 0;
        RecoveryPoint point = checkpoints.recoveryPoint(name);
        boolean hadDurableFiles = point != null && point.durable().offset() > 0;
        if (lacksDeferredLogs && fromBeginning && !hadDurableFiles && mayHaveBeenListed(first)) {
            deferred.list().restore(name);
        }
        boolean createsFiles = fromBeginning && deferred.list().contains(name);
        Path directory = createsFiles ? deferred.list().directory(name) : locate(name);
        return new Target(directory == null ? restoreName(first) : directory, point, createsFiles);
    }

    private boolean mayHaveBeenListed(JournalEntry first) throws IOException {
        Path usual = deferred.list().directory(first.name());
        Path directory = locate(first.name());
        return directory == null
                ? mayOwn(first, usual)
                : directory.equals(usual) && !deferred.hasDroppedFirstSegment(first.name());
    }

    /**
     * Rebuilds the name file of a partition that is too new to be in a checkpoint.
     *
     * @return its directory; null if the partition has none
     */
    private @Nullable Path restoreName(JournalEntry first) throws IOException {
        Path usual = files.root().resolve(first.name().topicPartition().toString());
        if (!deferred.hasSegments(first.name()) || !mayOwn(first, usual)) {
            return null;
        }
        directories.fill(usual, first.name(), false);
        LOG.warn("rebuilt {} from the journal", usual.resolve(PartitionDirectories.METADATA));
        return usual;
    }

    private boolean mayOwn(JournalEntry first, Path directory) throws IOException {
        return owners.mayOwn(first, directory, found == null ? Set.of() : found.keySet());
    }

    /** Whether the entry is in the part of the log that is known to be on disk. */
    private static boolean isBefore(JournalEntry entry, @Nullable LogPosition point) {
        return point != null && entry.endOffset() <= point.offset();
    }

    private void write(JournalEntry entry, Target target, Path directory) throws IOException {
        if (target.segmentBase != entry.segmentBase()) {
            closeSegment(target);
            if (target.createsFiles && entry.segmentBase() == 0) {
                deferred.createFirstSegment(entry.name());
            }
            Path path = new SegmentFiles(directory, entry.segmentBase()).log();
            try {
                target.segment = store.openCached(path, FileStore.Open.WRITE);
                target.writtenSegments.add(entry.segmentBase());
            } catch (NoSuchFileException dropped) {
                LOG.debug("{} was deleted after its entries were written", path);
            }
            target.segmentBase = entry.segmentBase();
        }
        if (target.segment != null) {
            target.segment.write(entry.batches(), entry.position());
        }
    }

    private static void closeSegment(Target target) {
        try {
            if (target.segment != null) {
                target.segment.close();
            }
        } catch (IOException e) {
            target.failure = e;
            target.pending = true;
        }
        target.segment = null;
        target.segmentBase = -1;
    }

    private @Nullable Path locate(PartitionName name) throws IOException {
        Path usual = files.root().resolve(name.topicPartition().toString());
        try {
            Path metadata = usual.resolve(PartitionDirectories.METADATA);
            return PartitionDirectories.readName(store, metadata, usual).equals(name)
                    ? usual
                    : null;
        } catch (IOException missingOrCorrupt) {
            if (found == null) {
                found = new HashMap<>();
                for (FoundPartition each :
                        directories.found(checkpoints::partitionIn, Map.of(), Runnable::run)) {
                    found.put(each.name(), each.directory());
                }
            }
            return found.get(name);
        }
    }

    // ---- opening the logs

    /** Throws unless the partition's entries are in its segments. A later call tries again. */
    void require(PartitionName name) throws IOException {
        Target target = targets.get(name);
        if (target != null) {
            require(target);
        }
    }

    private synchronized void require(Target target) throws IOException {
        if (target.pending && target.failure == null) {
            replayAgain();
        }
        IOException failure = target.failure;
        target.failure = null;
        if (failure instanceof NoSpaceException) {
            throw failure;
        }
        if (failure != null) {
            throw new IOException(
                    "the journal cannot be replayed: " + FileFailure.reason(failure), failure);
        }
    }

    /** The partition's log is recovered and durable up to {@code endOffset}. */
    void recovered(PartitionName name, long endOffset) throws IOException {
        if (endOffset < endOffset(name)) {
            journal.discard(name); // Other records will be written in the place of these entries.
        }
        journal.recovered(name);
    }

    /** Makes the entries durable in a partition that is kept but will not be opened. */
    synchronized void abandon(FoundPartition partition) {
        try {
            makeDurable(partition);
        } catch (IOException e) {
            LOG.warn("{} may lack its last records: {}", partition.directory(), e.getMessage());
            forget(partition.name());
        }
    }

    /** As {@link #abandon}, but a failure keeps the entries for another attempt. */
    synchronized void makeDurable(FoundPartition partition) throws IOException {
        Target target = targets.get(partition.name());
        if (target == null) {
            return;
        }
        require(target);
        for (long base : target.writtenSegments) {
            Path path = new SegmentFiles(partition.directory(), base).log();
            try (StoreFile segment = store.open(path, FileStore.Open.WRITE)) {
                segment.force();
            } catch (NoSuchFileException _) {
                // The log was open, and has deleted the segment.
            }
        }
        forget(partition.name());
    }

    /** The partition does not need its entries any more. */
    synchronized void forget(PartitionName name) {
        Target target = targets.get(name);
        if (target != null) {
            target.pending = false;
            target.failure = null;
            target.writtenSegments.clear();
            journal.recovered(name);
        }
    }

    /** The offset after the partition's last entry; 0 if it has none. */
    synchronized long endOffset(PartitionName name) {
        Target target = targets.get(name);
        return target == null ? 0 : target.endOffset;
    }

    /** Whether the partition has records here, even if its files could not be created yet. */
    synchronized boolean createsFiles(PartitionName name) {
        Target target = targets.get(name);
        return target != null && target.createsFiles && target.pending;
    }

    /** Whether entries of unknown partitions were lost. */
    synchronized boolean wasCorrupt() {
        return corrupt;
    }
}

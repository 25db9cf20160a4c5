package io.mlog.storage.log;

import io.mlog.model.MlogException;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.DeferredFiles;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.segment.LeaderEpochs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the segments of a log durable while appends continue, and tracks the flushed position. The
 * journal can make further records durable ({@link JournalLink}).
 *
 * <p>One flush runs at a time. A truncation waits for the flush in progress and holds {@link
 * #exclusively the same lock}, so no flush that began earlier can report truncated records as
 * durable.
 */
final class LogFlush {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogFlush.class);

    private final LogState log;

    /** Held while a flush or a truncation is in progress. */
    private final ReentrantLock lock = new ReentrantLock();

    private final ProducerSnapshots snapshots;
    private volatile LogPosition flushed;
    private final AtomicBoolean directoryDirty = new AtomicBoolean();
    private volatile LeaderEpochs savedEpochs;
    private volatile boolean epochsAreSaved;

    /** Null unless the log was in the list of deferred logs when it was opened. */
    private final @Nullable DeferredFiles deferred;

    private volatile LongPredicate entriesEndBefore = _ -> false;

    /**
     * Replaces the flushed position for acknowledgements while the log is in the list of deferred
     * logs.
     */
    private volatile @Nullable LogPosition acknowledgeLimit;

    /**
     * @param flushed the end of the part that recovery made durable
     * @param savedEpochs the leader epochs in the epochs file
     */
    LogFlush(
            LogState log,
            ProducerSnapshots snapshots,
            LogPosition flushed,
            LeaderEpochs savedEpochs) {
        this.log = log;
        this.snapshots = snapshots;
        this.flushed = flushed;
        this.savedEpochs = savedEpochs;
        this.epochsAreSaved = log.epochs() == savedEpochs;
        this.deferred = log.context().deferredFiles();
    }

    /**
     * Sets the predicate for whether the log has journal entries that end before a given offset.
     */
    void compareWithEntries(LongPredicate endBefore) {
        entriesEndBefore = endBefore;
    }

    /** Whether the log's directory survives a power loss. Until then it has no recovery point. */
    boolean hasDurableFiles() {
        return deferred == null || deferred.isDurable();
    }

    /**
     * Makes deferred files durable. A replay that creates the files again restores only the
     * journal's entries. Such a replay must therefore be ruled out before the records after these
     * entries, up to {@code endOffset}, count as durable.
     */
    private void makeDeferredFilesDurable(long endOffset) throws IOException {
        if (deferred != null) {
            deferred.makeDurable();
            if (acknowledgeLimit == null
                    && deferred.isListed()
                    && entriesEndBefore.test(endOffset)) {
                acknowledgeLimit = flushed;
            }
        }
    }

    /** Lets all flushed records count as durable. The caller holds the lock. */
    private void removeAcknowledgeLimit() {
        if (acknowledgeLimit == null || deferred == null) {
            return;
        }
        try {
            deferred.withdraw();
            acknowledgeLimit = null;
        } catch (NoSpaceException e) {
            throw log.disk().exhausted();
        } catch (NoDescriptorException e) {
            throw e.retriable();
        } catch (IOException e) {
            throw log.health().fail("the list of new partitions could not be saved", e);
        }
    }

    /** The part of the {@link #flushed} records that may be acknowledged. */
    LogPosition acknowledgeable() {
        LogPosition position = flushed; // Read first, because a flush sets it last.
        LogPosition limit = acknowledgeLimit;
        if (limit == null || deferred == null) {
            return position;
        }
        if (deferred.isListed()) {
            return limit;
        }
        acknowledgeLimit = null; // A log is never listed again.
        return position;
    }

    /**
     * Must be called before a truncation, which writes a recovery point. The caller holds the lock.
     *
     * @throws io.mlog.model.MlogException DISK_FULL
     */
    void beforeTruncation() throws IOException {
        removeAcknowledgeLimit();
        try {
            if (deferred != null) {
                deferred.makeDurable();
            }
        } catch (NoSpaceException e) {
            throw log.disk().exhausted();
        }
    }

    /**
     * Ensures that no replay creates the first segment again after its deletion, because recovery
     * would remove the later segments if a gap preceded them. Blocks at most once per log.
     */
    void beforeDroppingFirstSegment() throws IOException {
        if (deferred != null && deferred.isListed() && entriesEndBefore.test(Long.MAX_VALUE)) {
            log.segments().list()[0].fsync();
            deferred.withdraw();
        }
    }

    LogPosition flushed() {
        return flushed;
    }

    /**
     * Whether the epochs file covers all flushed records. This is false only after a recovery on a
     * full disk, until there is space. A recovery point beyond the file's last epoch would make the
     * next start treat valid batches as corrupt.
     */
    boolean epochsAreSaved() {
        return epochsAreSaved;
    }

    /**
     * Saves the leader epochs that recovery could not save. The caller holds the lock.
     *
     * @throws MlogException DISK_FULL, STORAGE_ERROR
     */
    void saveRecoveredEpochs() {
        if (!epochsAreSaved) {
            saveEpochs(log.epochs());
        }
    }

    /** Whether the epochs file lacks the epoch of the last record. */
    boolean lacksLastEpoch() {
        return savedEpochs.latest() != log.epochs().latest();
    }

    /**
     * Notes that a file of the log was created, renamed or deleted, so that the next flush fsyncs
     * the directory.
     */
    void markDirectoryDirty() {
        directoryDirty.set(true);
    }

    /** An action that runs while no flush is in progress. */
    interface Action {
        /** Runs with the lock held. */
        void run() throws IOException;
    }

    /** Runs the action while no flush is in progress. */
    void exclusively(Action action) throws IOException {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Lowers the flushed position, so that nothing above {@code point} counts as durable. The
     * caller holds the lock.
     */
    void lowerTo(LogPosition point) {
        if (!lock.isHeldByCurrentThread()) {
            throw new IllegalStateException(
                    "the flushed offset was lowered without pausing flushes");
        }
        if (point.offset() < flushed.offset()) {
            flushed = point;
        }
    }

    /**
     * Sets the flushed position, so that everything below {@code point} counts as durable. Called
     * when the log restarts there, or when its truncation has failed. The caller holds the lock.
     */
    void restartAt(LogPosition point) {
        if (!lock.isHeldByCurrentThread()) {
            throw new IllegalStateException("the log was reset without pausing flushes");
        }
        flushed = point;
    }

    /** Makes everything appended before the call durable; concurrent calls wait for each other. */
    long flush() {
        lock.lock();
        try {
            long offset = flushForCheckpoint();
            removeAcknowledgeLimit();
            return offset;
        } finally {
            lock.unlock();
        }
    }

    /**
     * As {@link #flush}, but a new log may keep using the journal for the flushed records until the
     * checkpoint ends. One write of the list of deferred logs then serves all logs.
     */
    long flushForCheckpoint() {
        lock.lock();
        try {
            log.health().check();
            if (!hasDurableFiles() && log.endOffset() == 0) {
                return 0;
            }
            boolean syncsDirectory = directoryDirty.getAndSet(false);
            if (syncsDirectory) {
                changeSnapshots(snapshots::deleteReplaced);
                log.markFirstSegment();
            }
            FlushPlan plan = FlushPlan.of(log, syncsDirectory, flushed.segmentBase());
            if (plan.hasFiles() || plan.epochs() != savedEpochs) {
                fsync(plan);
                saveEpochs(plan.epochs());
                flushed = plan.done();
            }
            changeSnapshots(snapshots::writeTaken);
            return flushed.offset();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Removes the epochs file durably, before the log restarts at another offset; the caller holds
     * the lock. After a crash, the old epochs would describe records that the log never had.
     * Without the file, recovery reads the epochs from the batches.
     */
    void dropSavedEpochs() throws IOException {
        if (savedEpochs.size() > 0) {
            Path file = log.directory().resolve(LeaderEpochs.FILE);
            if (log.store().exists(file)) {
                log.store().delete(file);
                log.store().syncDirectory(log.directory());
            }
            savedEpochs = LeaderEpochs.EMPTY;
        }
    }

    /**
     * Checks the small files that are read only at startup, and replaces those that are corrupt.
     */
    void scrubFiles() {
        if ((deferred != null && deferred.isAbsent()) || !lock.tryLock()) {
            return;
        }
        try {
            log.health().check();
            PartitionName name = new PartitionName(log.topicPartition(), log.context().topicId());
            scrubFile(PartitionName.FILE, FileKind.PARTITION_METADATA, name.encode());
            if (savedEpochs.size() > 0) {
                scrubFile(LeaderEpochs.FILE, FileKind.LEADER_EPOCHS, savedEpochs.encode());
            }
            snapshots.scrub();
            log.markFirstSegment();
        } catch (NoDescriptorException | NoSpaceException later) {
            LOGGER.debug("the small files of {} are checked later", log.topicPartition(), later);
        } catch (IOException e) {
            LOGGER.warn(
                    "cannot check the small files of {}: {}",
                    log.topicPartition(),
                    FileFailure.reason(e));
        } finally {
            lock.unlock();
        }
    }

    private void scrubFile(String name, FileKind kind, ByteBuffer body) throws IOException {
        Path file = log.directory().resolve(name);
        try {
            CheckedFile.read(log.store(), file, kind);
        } catch (NoSuchFileException | DamagedFileException | UnreadableFileException e) {
            CheckedFile.replace(log.store(), file, kind, body);
            LOGGER.warn(
                    "{} was corrupt or missing, and has been rewritten: {}", file, e.toString());
        }
    }

    private void fsync(FlushPlan plan) {
        try {
            log.writeBuffered(); // Runs after planning, so that all planned bytes are written.
            plan.force(log.context());
            makeDeferredFilesDurable(plan.endOffset());
        } catch (MlogException e) {
            markDirectoryDirty();
            throw e;
        } catch (NoDescriptorException e) {
            markDirectoryDirty(); // The flag was cleared for this plan, but the directory is not
            // synced.
            throw e.retriable();
        } catch (IOException e) {
            throw log.health().fail("an fsync failed and cannot be retried", e);
        }
    }

    private void saveEpochs(LeaderEpochs epochs) {
        try {
            if (epochs != savedEpochs) {
                CheckedFile.replace(
                        log.store(),
                        log.directory().resolve(LeaderEpochs.FILE),
                        FileKind.LEADER_EPOCHS,
                        epochs.encode());
                savedEpochs = epochs;
            }
            epochsAreSaved = true;
        } catch (NoSpaceException e) {
            throw log.disk().exhausted();
        } catch (NoDescriptorException e) {
            throw e.retriable();
        } catch (IOException e) {
            throw log.health().fail("the leader epochs could not be saved", e);
        }
    }

    private void changeSnapshots(Action change) {
        try {
            change.run();
        } catch (IOException e) {
            LOGGER.warn(
                    "cannot save the producer state of {}, so the next start may take longer: {}",
                    log.topicPartition(),
                    e.getMessage());
        }
    }
}

package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.file.BufferedFile;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves what the next start needs of one {@link PartitionLog}, and releases the log's files when it
 * is closed or deleted. Any thread that may block on the disk can call it. The data directory's
 * checkpoints are the only writer of the durable log start offset.
 */
public final class LogLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(LogLifecycle.class);

    private final LogState log;
    private final LogFlush flush;
    private final JournalLink journal;
    private final SetAsideSegments setAside;
    private final ProducerState producers;
    private final ProducerSnapshots snapshots;
    private volatile long durableLogStartOffset;

    LogLifecycle(
            LogState log,
            LogFlush flush,
            JournalLink journal,
            SetAsideSegments setAside,
            ProducerState producers,
            ProducerSnapshots snapshots) {
        this.log = log;
        this.flush = flush;
        this.journal = journal;
        this.setAside = setAside;
        this.producers = producers;
        this.snapshots = snapshots;
        this.durableLogStartOffset = log.startOffset();
    }

    /**
     * The point up to which the next start may rely on the log. If the result is empty, the
     * recovery point on disk stays valid. The point's log start offset is never above the flushed
     * offset. Otherwise, after a crash, the log would end at its start offset without the leader
     * epoch of its last record, and would seem to diverge.
     */
    public Optional<RecoveryPoint> recoveryPoint() {
        LogPosition flushed = flush.flushed();
        long start = Math.min(log.startOffset(), flushed.offset());
        return flush.epochsAreSaved() && flush.hasDurableFiles()
                ? Optional.of(new RecoveryPoint(log.context().topicId(), flushed, start))
                : Optional.empty();
    }

    /** Notes that the data directory has written this recovery point of the log to disk. */
    public void checkpointed(RecoveryPoint point) {
        durableLogStartOffset = point.logStartOffset();
    }

    /** The log start offset that survives a crash or a power loss. */
    public long durableLogStartOffset() {
        return durableLogStartOffset;
    }

    /**
     * Makes the present log start offset durable. One write of the recovery points serves all logs
     * of the data directory, so this call often has nothing left to do.
     *
     * @throws io.mlog.model.MlogException DISK_FULL, STORAGE_ERROR; the call may be repeated
     */
    public void saveLogStart() {
        log.health().check();
        if (durableLogStartOffset >= log.startOffset()) {
            return;
        }
        if (!flush.epochsAreSaved() || flush.flushed().offset() < log.startOffset()) {
            flush.flush(); // Until then this log has no recovery point with that start.
        }
        try {
            log.context().recoveryPoints().write();
        } catch (NoSpaceException full) {
            reapDeleted(); // Frees the space of the deleted segments for the next attempt.
            throw log.disk().exhausted();
        } catch (IOException e) {
            throw new MlogException(
                    ErrorCode.STORAGE_ERROR,
                    "the log start offset of %s cannot be saved: %s"
                            .formatted(log.topicPartition(), e.getMessage()));
        }
    }

    /**
     * Writes index entries that are not in files yet. Indexes are a cache, so failures are only
     * logged.
     */
    public void persistIndexes() {
        persistIndexes(0);
    }

    /**
     * As {@link #persistIndexes()}, but may postpone the entries of the last {@code lagBytes}
     * flushed bytes.
     */
    public void persistIndexes(int lagBytes) {
        try {
            flush.exclusively(() -> {
                if (log.health().offlineReason().isEmpty()) {
                    for (Segment segment : log.segments().list()) {
                        segment.persistIndex(lagBytes);
                    }
                }
            });
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the indexes of {}, so the next start may take longer: {}",
                    log.topicPartition(),
                    e.getMessage());
        }
    }

    /**
     * Saves the records, the producer state and the indexes of a log that takes no more appends.
     */
    public void flushForClosing() {
        snapshots.take(log.endOffset(), producers.deferredSnapshot());
        flush.flush();
        persistIndexes();
    }

    /** Closes the files without making anything durable. */
    void close() {
        shutDown(ErrorCode.NOT_READY, "the log of " + log.topicPartition() + " is closed");
    }

    /**
     * Ends the use of the log after the deletion of its partition; files are closed when the last
     * reader releases them.
     */
    public void retire() {
        shutDown(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "partition " + log.topicPartition() + " was deleted");
    }

    /** Notes that the directory of the retired log is durably renamed for deletion. */
    public void deleted() {
        journal.deleted();
    }

    /** Closes files that readers have released; false while readers still hold some. */
    public boolean allClosed() {
        return log.dropped().reap();
    }

    /** See {@link PartitionLog#reapDeleted}. */
    void reapDeleted() {
        log.dropped().reapGradually();
        log.kept().deleteAbandoned();
        setAside.deleteReplaced();
    }

    private void shutDown(ErrorCode code, String message) {
        log.runs().close();
        log.segments().closed().lock();
        try {
            flush.exclusively(() -> {
                log.health().refuse(code, message);
                writeForLastReaders();
                for (Segment segment : log.segments().list()) {
                    log.dropped().addClosing(segment);
                }
            });
        } catch (IOException e) {
            throw new IllegalStateException(
                    "unexpected I/O error in an operation that performs no I/O", e);
        } finally {
            log.segments().closed().unlock();
        }
        log.dropped().reap();
    }

    private void writeForLastReaders() {
        BufferedFile file = log.segments().active().file();
        try {
            file.writeBuffered();
        } catch (IOException e) {
            LOG.debug(
                    "cannot write the last appends of {}: {}", log.topicPartition(), e.toString());
            file.abandon(); // The journal keeps those that were acknowledged.
        }
    }
}

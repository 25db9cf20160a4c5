package io.mlog.storage;

import io.mlog.model.MlogException;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerReplay;
import io.mlog.storage.log.ProducerSnapshots;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.recovery.LogRecovery;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the logs of a data directory, and makes each log's recovery durable before it returns the
 * log. Any thread that may block can call it.
 *
 * <p>An fsync flushes the disk's cache even when nothing was written, which would take most of the
 * startup time with thousands of idle logs. The fsync is skipped where the previous process has
 * shown that it is unnecessary ({@link io.mlog.storage.file.SyncedMark}).
 */
final class LogOpener {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogOpener.class);

    private final Checkpoints checkpoints;
    private final Journal journal;
    private final JournalReplay replay;
    private final DeferredRecovery deferred;
    private final boolean stoppedCleanly;
    private final boolean wasSynced;
    private final Map<PartitionName, Long> truncated = new ConcurrentHashMap<>();

    /**
     * Opens no log yet.
     *
     * @param stoppedCleanly whether the previous process shut down cleanly
     * @param wasSynced whether the previous process left a {@link io.mlog.storage.file.SyncedMark}
     */
    LogOpener(
            Checkpoints checkpoints,
            Journal journal,
            JournalReplay replay,
            DeferredRecovery deferred,
            boolean stoppedCleanly,
            boolean wasSynced) {
        this.checkpoints = checkpoints;
        this.journal = journal;
        this.replay = replay;
        this.deferred = deferred;
        this.stoppedCleanly = stoppedCleanly;
        this.wasSynced = wasSynced;
    }

    /** A log to open, and the context with its directory. */
    record Found(LogToOpen toOpen, LogContext context) {}

    /** Opens the logs in parallel, and waits. The results are in the order of the input. */
    List<OpenedLog> open(List<Found> logs, Executor executor, OpenProgress progress) {
        AtomicInteger done = new AtomicInteger();
        return InParallel.map(
                logs,
                next -> {
                    OpenedLog result = open(next);
                    progress.opened(done.incrementAndGet(), logs.size(), result);
                    return result;
                },
                executor);
    }

    private OpenedLog open(Found found) {
        try {
            return DescriptorWait.call(() -> recoverLog(found, wasSynced));
        } catch (IOException e) {
            LOGGER.error("cannot open the log in {}", found.toOpen.partition().directory(), e);
            return notOpened(found.toOpen.partition(), e);
        }
    }

    /** Tries again to open a single log. A failure is not logged. */
    OpenedLog openAgain(Found found) {
        try {
            return DescriptorWait.call(() -> recoverLog(found, false));
        } catch (IOException e) {
            return notOpened(found.toOpen.partition(), e);
        }
    }

    private OpenedLog recoverLog(Found found, boolean synced) throws IOException {
        FoundPartition partition = found.toOpen.partition();
        if (!partition.isInPlace()) {
            throw new IOException(
                    "it contains partition %s: stop the broker and rename the directory to match"
                            .formatted(partition.topicPartition()));
        }
        replay.require(partition.name());
        boolean wasDeferred = deferred.list().contains(partition.name());
        if (wasDeferred) {
            deferred.makeDurable(partition.name());
        }
        RecoveryPoint point = checkpoints.recoveryPoint(partition.name());
        LogConfig config = found.toOpen.config();
        LogRecovery.Recovered recovered =
                new LogRecovery(
                                found.context,
                                config,
                                point,
                                stoppedCleanly,
                                replay.endOffset(partition.name()))
                        .run();
        boolean durable =
                synced && !wasDeferred && point != null && recovered.isUnchangedSince(point);
        PartitionLog log = buildLog(config, found.toOpen.producers(), recovered, durable);
        deferred.list().remove(partition.name());
        if (recovered.files().contains(partition.directory().resolve(KeptState.FILE))) {
            finishUndeletion(found.context.store(), log, partition.name());
        }
        return new OpenedLog.Ready(partition, log, recovered.report());
    }

    /**
     * Completes an undeletion before the first append: removes the records of the kept log that
     * must not become visible.
     */
    private void finishUndeletion(FileStore store, PartitionLog log, PartitionName name)
            throws IOException {
        try {
            KeptState state = KeptState.read(store, log.directory());
            long end = Math.max(state.committedOffset(), log.logStartOffset());
            if (state.truncates() && end < log.logEndOffset()) {
                if (state.exactEpoch() == KeptState.NOT_EXACT) {
                    LOGGER.warn(
                            "{} was not in sync when it was deleted; its records from offset {} on may be uncommitted, and are set aside in {}",
                            log.topicPartition(),
                            end,
                            log.setAsideFrom(end));
                }
                log.truncateTo(end);
                truncated.put(name, log.logEndOffset());
            }
            store.delete(log.directory().resolve(KeptState.FILE));
            store.syncDirectory(log.directory());
        } catch (IOException | MlogException failure) {
            checkpoints.closed(log);
            log.close();
            throw failure instanceof IOException io ? io : new IOException(failure);
        }
    }

    /**
     * The offset at which an undeletion truncated this log, or {@link Long#MAX_VALUE} if none did.
     */
    long truncatedAt(PartitionName name) {
        return truncated.getOrDefault(name, Long.MAX_VALUE);
    }

    private OpenedLog.Failed notOpened(FoundPartition partition, IOException cause) {
        checkpoints.notOpened(partition.name());
        return new OpenedLog.Failed(
                partition,
                "cannot open " + partition.directory() + ": " + FileFailure.reason(cause),
                cause instanceof NoSpaceException,
                cause instanceof UnreadableFileException read ? read.file() : null);
    }

    /**
     * Opens a log whose files {@link LogCreator} has written. If the log takes over existing
     * records, they are fsynced.
     */
    PartitionLog openNew(LogContext context, NewLog log) throws IOException {
        return buildLog(
                log.config,
                log.producers,
                new LogRecovery(context, log.config, null, false, 0).run(),
                !log.takesOver);
    }

    /** Opens a new log that has no files yet. */
    PartitionLog openDeferred(LogContext context, NewLog log) throws IOException {
        return buildLog(log.config, log.producers, LogRecovery.empty(context));
    }

    private PartitionLog buildLog(
            LogConfig config,
            ProducerState producers,
            LogRecovery.Recovered recovered,
            boolean durable)
            throws IOException {
        try {
            if (!durable) {
                recovered.fsync();
            }
            return buildLog(config, producers, recovered);
        } catch (IOException | RuntimeException e) {
            recovered.segments().forEach(Segment::release);
            throw e;
        }
    }

    private PartitionLog buildLog(
            LogConfig config, ProducerState producers, LogRecovery.Recovered recovered)
            throws IOException {
        LogContext context = recovered.context();
        PartitionName name = new PartitionName(context.topicPartition(), context.topicId());
        ProducerSnapshots snapshots =
                new ProducerSnapshots(context.store(), context.directory(), recovered.files());
        Segment[] segments = recovered.segments().toArray(new Segment[0]);
        Optional<Damage> corruption =
                new ProducerReplay(snapshots, context.buffers())
                        .run(segments, recovered.logStartOffset(), producers);
        replay.recovered(name, recovered.segments().getLast().end().offset());
        CleanerOffset cleaned = checkpoints.cleanedTo(name);
        PartitionLog log =
                new PartitionLog(
                        context, journal, config, producers, snapshots, recovered, cleaned);
        corruption.ifPresent(log::reportCorruption);
        checkpoints.add(log);
        return log;
    }
}

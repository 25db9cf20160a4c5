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
 * Opens logs of a data directory, whose recovery is durable before anybody gets them. Any thread
 * that may block.
 *
 * <p>An fsync flushes the disk's cache even when nothing was written, which would take most of the
 * time of a start with thousands of idle logs. It is skipped where the previous process has shown
 * that it is unnecessary ({@link io.mlog.storage.file.SyncedMark}).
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
     * Opens nothing yet.
     *
     * @param stoppedCleanly whether the previous process did
     * @param wasSynced whether the previous process left its mark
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

    /** A log that is wanted, and where it lives. */
    record Found(LogToOpen wanted, LogContext context) {}

    /** Opens all, in parallel, and waits; results are in the order wanted. */
    List<OpenedLog> open(List<Found> wanted, Executor executor, OpenProgress progress) {
        AtomicInteger done = new AtomicInteger();
        return InParallel.map(
                wanted,
                next -> {
                    OpenedLog one = open(next);
                    progress.opened(done.incrementAndGet(), wanted.size(), one);
                    return one;
                },
                executor);
    }

    private OpenedLog open(Found found) {
        try {
            return DescriptorWait.call(() -> opened(found, wasSynced));
        } catch (IOException e) {
            LOGGER.error("cannot open the log in {}", found.wanted.partition().directory(), e);
            return notOpened(found.wanted.partition(), e);
        }
    }

    /** Opens one by itself; a failure is not logged. */
    OpenedLog openAgain(Found found) {
        try {
            return DescriptorWait.call(() -> opened(found, false));
        } catch (IOException e) {
            return notOpened(found.wanted.partition(), e);
        }
    }

    private OpenedLog opened(Found found, boolean synced) throws IOException {
        FoundPartition partition = found.wanted.partition();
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
        LogConfig config = found.wanted.config();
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
        PartitionLog log = log(config, found.wanted.producers(), recovered, durable);
        deferred.list().remove(partition.name());
        if (recovered.files().contains(partition.directory().resolve(KeptState.FILE))) {
            finishReturn(found.context.store(), log, partition.name());
        }
        return new OpenedLog.Ready(partition, log, recovered.report());
    }

    /** Removes the records of a kept log that must not become visible, before any append. */
    private void finishReturn(FileStore store, PartitionLog log, PartitionName name)
            throws IOException {
        try {
            KeptState state = KeptState.read(store, log.directory());
            long end = Math.max(state.committedOffset(), log.logStartOffset());
            if (state.truncates() && end < log.logEndOffset()) {
                if (state.exactEpoch() == KeptState.NOT_EXACT) {
                    LOGGER.warn(
                            "{} was not in sync when it was deleted; its records from offset {} on may be uncommitted, and are saved in {}",
                            log.topicPartition(),
                            end,
                            log.keepCopyFrom(end));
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

    /** The offset at which an undeletion has ended this log; the largest offset if none has. */
    long truncatedAt(PartitionName name) {
        return truncated.getOrDefault(name, Long.MAX_VALUE);
    }

    private OpenedLog.Failed notOpened(FoundPartition partition, IOException why) {
        checkpoints.notOpened(partition.name());
        return new OpenedLog.Failed(
                partition,
                "cannot open " + partition.directory() + ": " + FileFailure.reason(why),
                why instanceof NoSpaceException,
                why instanceof UnreadableFileException read ? read.file() : null);
    }

    /**
     * Opens a log whose files {@link LogCreator} has written. Records that it takes over are
     * fsynced.
     */
    PartitionLog openNew(LogContext context, NewLog log) throws IOException {
        return log(
                log.config,
                log.producers,
                new LogRecovery(context, log.config, null, false, 0).run(),
                !log.takesOver);
    }

    /** Opens a new log that has no files yet. */
    PartitionLog openDeferred(LogContext context, NewLog log) throws IOException {
        return log(log.config, log.producers, LogRecovery.empty(context));
    }

    private PartitionLog log(
            LogConfig config,
            ProducerState producers,
            LogRecovery.Recovered recovered,
            boolean durable)
            throws IOException {
        try {
            if (!durable) {
                recovered.force();
            }
            return log(config, producers, recovered);
        } catch (IOException | RuntimeException e) {
            recovered.segments().forEach(Segment::release);
            throw e;
        }
    }

    private PartitionLog log(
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
        corruption.ifPresent(log::reportDamage);
        checkpoints.add(log);
        return log;
    }
}

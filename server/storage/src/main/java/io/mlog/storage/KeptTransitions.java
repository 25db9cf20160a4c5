package io.mlog.storage;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns logs into {@link KeptDirectories} and back. A kept directory depends on neither the journal
 * nor the checkpoints. Every step can be repeated after a failure or a crash:
 *
 * <pre>
 * keep:       fsync the records, write the KeptState, rename, forget the checkpoints
 * bring back: discard journal entries, write checkpoints, write the name file, rename;
 *             then LogOpener truncates the log and deletes the KeptState
 * </pre>
 *
 * <p>Any thread that may block; the caller orders the calls for one partition.
 */
public final class KeptTransitions {
    private static final Logger LOG = LoggerFactory.getLogger(KeptTransitions.class);

    private final FileStore store;
    private final PartitionDirectories directories;
    private final KeptDirectories kept;
    private final Checkpoints checkpoints;
    private final Journal journal;
    private final JournalReplay replay;
    private final DeferredRecovery deferred;
    private final Consumer<PartitionLog> retire;

    /** The closed logs that are neither kept nor deleted yet. */
    private final Set<PartitionName> unfinished = ConcurrentHashMap.newKeySet();

    /**
     * The unfinished logs whose buffered appends did not fit on the disk. They stay open, so that
     * the buffer and the journal keep those appends.
     */
    private final Map<PartitionName, PartitionLog> unwritten = new ConcurrentHashMap<>();

    /**
     * A log that takes no more appends, and that still has its partition's name.
     *
     * @param wasOpen false if the state is from the checkpoints, which can be outdated
     */
    public record Closed(
            FoundPartition partition, KeptState state, boolean neverUsed, boolean wasOpen) {}

    KeptTransitions(
            FileStore store,
            PartitionDirectories directories,
            KeptDirectories kept,
            Checkpoints checkpoints,
            Journal journal,
            JournalReplay replay,
            DeferredRecovery deferred,
            Consumer<PartitionLog> retire) {
        this.store = store;
        this.directories = directories;
        this.kept = kept;
        this.checkpoints = checkpoints;
        this.journal = journal;
        this.replay = replay;
        this.deferred = deferred;
        this.retire = retire;
    }

    /**
     * Flushes and closes a log that takes no more appends. On a full disk, {@link #keep} or {@link
     * #delete} may have to finish that.
     *
     * @param exactEpoch see {@link KeptState}
     */
    public Closed close(PartitionLog log, long highWatermark, int exactEpoch) {
        FoundPartition partition =
                new FoundPartition(log.topicPartition(), log.topicId(), log.directory());
        boolean neverUsed = log.logEndOffset() == 0;
        boolean staysOpen = false;
        try {
            if (!neverUsed) {
                DescriptorWait.run(log.lifecycle()::flushForClosing);
            }
        } catch (MlogException failure) {
            staysOpen = failure.code() == ErrorCode.DISK_FULL && log.hasBufferedAppends();
            if (!staysOpen) {
                LOG.warn(
                        "the kept log {} may be incomplete: {}", log.directory(), failure.reason());
            }
        }
        RecoveryPoint point =
                log.lifecycle()
                        .recoveryPoint()
                        .orElseGet(() -> checkpoints.recoveryPoint(partition.name()));
        unfinished.add(partition.name());
        if (staysOpen) {
            unwritten.put(partition.name(), log);
        } else {
            release(partition.name(), log);
        }
        LogPosition durable = point == null ? null : point.durable();
        boolean sound = !log.isCorrupt() && log.flushedOffset() >= highWatermark;
        return new Closed(
                partition,
                new KeptState(
                        log.logStartOffset(),
                        durable,
                        highWatermark,
                        sound ? exactEpoch : KeptState.NOT_EXACT,
                        false),
                neverUsed,
                true);
    }

    private void release(PartitionName name, PartitionLog log) {
        unwritten.remove(name);
        checkpoints.closed(log);
        retire.accept(log);
        deferred.list().close(name);
    }

    /** Describes a log that was not opened since the start, by its checkpoints. */
    public Closed closed(FoundPartition partition) {
        checkpoints.notOpened(partition.name());
        unfinished.add(partition.name());
        RecoveryPoint point = checkpoints.recoveryPoint(partition.name());
        return new Closed(
                partition,
                new KeptState(
                        point == null ? 0 : point.logStartOffset(),
                        point == null ? null : point.durable(),
                        checkpoints.savedHighWatermark(partition.name()),
                        KeptState.NOT_EXACT,
                        false),
                deferred.list().contains(partition.name())
                        && !deferred.hasDirectory(partition.name())
                        && replay.endOffset(partition.name()) == 0
                        && checkpoints.savedHighWatermark(partition.name()) == 0,
                false);
    }

    /** Makes a closed log a kept directory, in a way that survives a power loss. */
    public void keep(Closed closed) throws IOException {
        Closed log = written(closed);
        FoundPartition partition = log.partition();
        DescriptorWait.run(() -> {
            if (hasNothing(log) && kept.createEmpty(partition.name(), log.state())) {
                deferred.list().remove(partition.name());
                return;
            }
            settleDeferred(log);
            if (store.exists(partition.directory())) {
                replay.makeDurable(partition);
                // An interrupted attempt, or an unfinished return, has left the better state.
                if (KeptState.read(store, partition.directory()).equals(KeptState.NONE)) {
                    currentState(log).write(store, partition.directory(), log.neverUsed());
                }
                kept.moveIn(partition);
            }
            directories.syncRoot();
        });
        finished(partition.name());
    }

    /** Retention may have deleted segments since the last checkpoint of a log that was not open. */
    private KeptState currentState(Closed log) throws IOException {
        Path directory = log.partition().directory();
        return log.wasOpen()
                ? log.state()
                : log.state()
                        .startingAt(
                                KeptLog.firstUndeleted(
                                        store, directory, SegmentFiles.list(store, directory, "")));
    }

    /** Whether the log has neither files nor entries that a replay could turn into files. */
    private boolean hasNothing(Closed log) {
        PartitionName name = log.partition().name();
        return log.neverUsed()
                && deferred.list().contains(name)
                && !deferred.hasDirectory(name)
                && !journal.hasEntries(name);
    }

    /** Closes a log that has stayed open for its buffered appends. */
    private Closed written(Closed log) throws NoSpaceException {
        PartitionName name = log.partition().name();
        PartitionLog open = unwritten.get(name);
        if (open == null) {
            return log;
        }
        Closed again = close(open, log.state().committedOffset(), log.state().exactEpoch());
        if (unwritten.containsKey(name)) {
            throw new NoSpaceException("no space left for the last records of " + open.directory());
        }
        return again;
    }

    /** Gives a log with deferred files a directory, which no replay creates again afterwards. */
    private void settleDeferred(Closed log) throws IOException {
        PartitionName name = log.partition().name();
        if (deferred.list().contains(name)) {
            if (log.neverUsed() && !deferred.hasDirectory(name)) {
                // A directory without segments shows that this replica had no records.
                directories.create(log.partition().directory());
                directories.fill(log.partition().directory(), name, false);
            } else {
                replay.makeDurable(log.partition());
                if (!deferred.hasSegments(name)) {
                    deferred.createFirstSegment(name); // So the missing records count as lost.
                }
                deferred.makeDurable(name);
            }
        }
        if (log.neverUsed() && !journal.hasEntries(name)) {
            deferred.list().remove(name);
        } else {
            deferred.list().withdraw(name);
        }
    }

    /** Deletes a closed log, durably. */
    public void delete(Closed log) throws IOException {
        FoundPartition partition = log.partition();
        PartitionLog open = unwritten.get(partition.name());
        if (open != null) {
            release(partition.name(), open);
        }
        DescriptorWait.run(() -> {
            if (store.exists(partition.directory())) {
                directories.deleteMarked(directories.markDeleted(partition.directory()));
            }
            directories.syncRoot();
        });
        deferred.deleted(partition.name(), !log.neverUsed());
        replay.forget(partition.name());
        finished(partition.name());
    }

    private void finished(PartitionName name) {
        checkpoints.gone(name);
        unfinished.remove(name);
    }

    /** Whether a closed log of this topic is neither kept nor deleted yet. Does not block. */
    public boolean isUnfinished(TopicId id) {
        return unfinished.stream().anyMatch(name -> name.topicId().equals(id));
    }

    /** Durably deletes the directories that were set aside and have one of these topic IDs. */
    public void deleteSetAside(Predicate<TopicId> discarded) throws IOException {
        DescriptorWait.run(() -> directories.deleteSetAside(discarded));
    }

    /**
     * Writes the checkpoints for kept directories that are about to get these names. Calling it for
     * many partitions before {@link #bringBack} saves a write for each.
     */
    public void expect(List<PartitionName> names) throws IOException {
        Map<PartitionName, RecoveryPoint> points = new LinkedHashMap<>();
        Map<PartitionName, Long> highWatermarks = new LinkedHashMap<>();
        DescriptorWait.run(() -> {
            for (PartitionName name : names) {
                Path directory = kept.path(KeptDirectories.idOf(name));
                KeptState state = KeptState.read(store, directory);
                List<SegmentFiles> segments = SegmentFiles.list(store, directory, "");
                points.put(
                        name,
                        new RecoveryPoint(
                                name.topicId(),
                                KeptLog.openingPoint(store, state, segments),
                                KeptLog.startOffset(store, directory, state, segments)));
                highWatermarks.put(name, state.committedOffset());
            }
            checkpoints.adopt(points, highWatermarks);
        });
    }

    /** Makes a kept directory the directory of a partition, which the caller then opens. */
    public FoundPartition bringBack(PartitionName name) throws IOException {
        return DescriptorWait.call(() -> {
            Path directory = kept.path(KeptDirectories.idOf(name));
            journal.discard(name);
            deferred.list().withdraw(name);
            deferred.list().revealSimilar(name);
            replay.forget(name);
            expect(List.of(name));
            if (KeptState.read(store, directory).isAssembled()) {
                // The file may lack epochs below the recovery point. Recovery rebuilds it.
                store.delete(directory.resolve(LeaderEpochs.FILE));
                store.syncDirectory(directory);
            }
            FoundPartition found = kept.moveOut(name);
            directories.syncRoot();
            return found;
        });
    }
}

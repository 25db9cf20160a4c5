package io.mlog.storage;

import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.SyncedMark;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * Creates logs durably, many at a time. The logs with deferred files share one write of {@link
 * DeferredLogs}. Any other log costs three fsyncs: its segment, its {@code partition.metadata} and
 * its directory. These fsyncs run in parallel, so that the file system can combine them, and the
 * logs share one fsync of the data directory. Any thread that may block can call it.
 *
 * @param beforeDeferring prevents older releases, which cannot create deferred files, from
 *     replaying the journal
 */
record LogCreator(
        FileStore store,
        PartitionDirectories directories,
        Checkpoints checkpoints,
        Journal journal,
        SyncedMark synced,
        LogOpener opener,
        DeferredLogs deferred,
        DescriptorWait.Action<IOException> beforeDeferring,
        BiFunction<FoundPartition, FileStore, LogContext> contexts) {
    /** For fewer logs than this, starting threads is not worthwhile. */
    private static final int MIN_PARALLEL = 16;

    private interface Step {
        void run(NewLog log) throws IOException;
    }

    /** Stores the result in each {@link NewLog}. A log that fails does not affect the others. */
    void create(List<NewLog> logs, Executor threads) {
        logs.forEach(this::begin);
        createDeferred(logs.stream().filter(log -> log.deferred != null).toList());
        createWithFiles(logs.stream().filter(log -> log.deferred == null).toList(), threads);
    }

    private void createDeferred(List<NewLog> logs) {
        if (logs.isEmpty()) {
            return;
        }
        List<PartitionName> names = logs.stream().map(log -> log.name).toList();
        try {
            DescriptorWait.run(() -> {
                deferred.saveAdded(names);
                beforeDeferring.run();
            });
            logs.forEach(log -> attempt(log, this::open));
        } catch (IOException e) {
            logs.forEach(log -> undo(log, e));
        }
    }

    private void createWithFiles(List<NewLog> logs, Executor threads) {
        InParallel.map(
                logs,
                log -> attempt(log, this::writeFiles),
                logs.size() < MIN_PARALLEL ? Runnable::run : threads);
        List<NewLog> written = logs.stream().filter(log -> log.failure == null).toList();
        try {
            if (!written.isEmpty()) {
                DescriptorWait.run(directories::syncRoot);
            }
            written.forEach(log -> attempt(log, this::open));
        } catch (IOException e) {
            written.forEach(log -> undo(log, e));
        }
    }

    private void begin(NewLog log) {
        try {
            DescriptorWait.run(() -> deferred.revealSimilar(log.name));
            log.directory = DescriptorWait.call(() -> directories.place(log.name));
            log.takesOver = directories.checkVacant(log.directory());
            attempt(log, this::makeDirectory);
        } catch (IOException occupied) {
            log.failure = occupied;
        }
    }

    private void makeDirectory(NewLog log) throws IOException {
        // An earlier replica of the same partition may have left entries and checkpoints.
        journal.discard(log.name);
        checkpoints.discard(log.name);
        if (log.mayDefer && !log.takesOver && DirectoryNames.isPlain(log.directory(), log.name)) {
            log.deferred = deferred.add(log.name, new SegmentFiles(log.directory(), 0).log());
            if (log.deferred != null) {
                return;
            }
        }
        deferred.withdraw(log.name);
        synced.withdraw();
        directories.create(log.directory());
    }

    private void writeFiles(NewLog log) throws IOException {
        directories.fill(log.directory(), log.name, !log.takesOver);
    }

    private void open(NewLog log) throws IOException {
        FoundPartition partition =
                new FoundPartition(log.name.topicPartition(), log.name.topicId(), log.directory());
        if (log.deferred != null) {
            log.created = opener.openDeferred(contexts.apply(partition, log.deferred), log);
        } else {
            log.created = opener.openNew(contexts.apply(partition, store), log);
            synced.finished();
        }
    }

    private NewLog attempt(NewLog log, Step step) {
        try {
            if (log.failure == null) {
                DescriptorWait.run(() -> step.run(log));
            }
        } catch (IOException e) {
            undo(log, e);
        }
        return log;
    }

    /**
     * Removes the files of a failed creation, so that the log can be created again, for example
     * once there is disk space.
     */
    private void undo(NewLog log, IOException cause) {
        log.failure = cause;
        if (log.deferred != null) {
            deferred.remove(log.name);
            return;
        }
        try {
            directories.undoCreation(log.directory(), log.takesOver);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}

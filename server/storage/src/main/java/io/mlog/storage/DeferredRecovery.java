package io.mlog.storage;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the directories of {@link DeferredLogs} that are not open. A crash can leave any part
 * of such a directory, or nothing. Every step can be repeated. Any thread that may block; the
 * caller orders the calls for one partition.
 */
record DeferredRecovery(
        FileStore store, Path root, DeferredLogs list, PartitionDirectories directories) {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredRecovery.class);

    /**
     * Reads the list, removes its outdated entries, and completes the directories that exist.
     *
     * @param mustExist whether the previous process has written the list
     * @return false if the list is corrupt or lost
     */
    boolean start(Checkpoints checkpoints, boolean mustExist) throws IOException {
        CheckedFile.completeReplace(store, root.resolve(DeferredLogs.FILE), FileKind.DEFERRED_LOGS);
        if (mustExist && !store.exists(root.resolve(DeferredLogs.FILE))) {
            LOG.error(
                    "{} is missing, so it is rebuilt from the journal",
                    root.resolve(DeferredLogs.FILE));
            return false;
        }
        try {
            list.read();
        } catch (DamagedFileException | UnreadableFileException e) {
            LOG.error(
                    "cannot read the list of new partitions, so it is rebuilt from the journal: {}",
                    e.getMessage());
            return false;
        }
        for (PartitionName name : list.names()) {
            RecoveryPoint point = checkpoints.recoveryPoint(name);
            if (point != null && point.durable().offset() > 0) {
                list.remove(name); // Its files were durable, so a missing directory is a loss.
            } else if (hasDirectory(name)) {
                review(name);
            }
        }
        return true;
    }

    private void review(PartitionName name) {
        if (belongsToAnother(name)) {
            list.remove(name);
            return;
        }
        try {
            completeDirectory(name);
        } catch (IOException e) {
            // The opening of the log tries again, and reports the failure.
            LOG.debug("cannot complete {} yet: {}", list.directory(name), e.toString());
        }
    }

    boolean hasDirectory(PartitionName name) {
        return store.exists(list.directory(name));
    }

    /** Whether the log has deleted its first segment, which no replay may create again. */
    boolean hasDroppedFirstSegment(PartitionName name) throws IOException {
        return hasSegments(name) && !store.exists(firstSegment(name));
    }

    boolean hasSegments(PartitionName name) throws IOException {
        Path directory = list.directory(name);
        return store.isDirectory(directory) && !SegmentFiles.list(store, directory, "").isEmpty();
    }

    FoundPartition partition(PartitionName name) {
        return new FoundPartition(name.topicPartition(), name.topicId(), list.directory(name));
    }

    private boolean belongsToAnother(PartitionName name) {
        try {
            return !PartitionDirectories.readName(store, nameFile(name)).equals(name);
        } catch (IOException missingOrTorn) {
            return false;
        }
    }

    private Path nameFile(PartitionName name) {
        return list.directory(name).resolve(PartitionName.FILE);
    }

    private Path firstSegment(PartitionName name) {
        return new SegmentFiles(list.directory(name), 0).log();
    }

    private void completeDirectory(PartitionName name) throws IOException {
        Path directory = list.directory(name);
        if (belongsToAnother(name)) {
            throw new IOException(directory + " contains another partition");
        }
        directories.create(directory);
        moveAwayDirectory(nameFile(name));
        moveAwayDirectory(firstSegment(name));
        if (!directories.belongsTo(directory, name)) {
            CheckedFile.replaceLazily(
                    store, nameFile(name), FileKind.PARTITION_METADATA, name.encode());
        }
    }

    /** After a file system repair, the name of a file without an fsync can refer to a directory. */
    private void moveAwayDirectory(Path file) throws IOException {
        if (store.isDirectory(file)) {
            store.rename(file, file.resolveSibling(file.getFileName() + ".corrupt"));
        }
    }

    /** Creates what the replay of a log's first entry needs, without an fsync. */
    void createFirstSegment(PartitionName name) throws IOException {
        completeDirectory(name);
        if (!store.exists(firstSegment(name))) {
            store.open(firstSegment(name), FileStore.Open.CREATE).close();
        }
    }

    /**
     * Ensures that no replay creates a deleted directory again. A deletion must work on a full
     * disk, so a failure is left to the next checkpoint. A crash before that only undoes the
     * deletion, which the next start repeats.
     */
    void deleted(PartitionName name, boolean hadRecords) {
        list.remove(name);
        try {
            if (hadRecords) {
                list.withdraw(name);
            }
        } catch (IOException e) {
            LOG.debug("{} stays in the list of new partitions for now", name.topicPartition(), e);
        }
    }

    /** Makes the directory of a listed log durable. The caller fsyncs the segments. */
    void makeDurable(PartitionName name) throws IOException {
        completeDirectory(name);
        try (StoreFile file = store.open(nameFile(name), FileStore.Open.WRITE)) {
            file.force();
        }
        store.syncDirectory(list.directory(name));
        directories.syncRoot();
    }
}

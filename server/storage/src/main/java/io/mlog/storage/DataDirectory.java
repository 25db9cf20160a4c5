package io.mlog.storage;

import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.DiskSpace;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.SyncedMark;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.ScanBuffers;
import io.mlog.storage.segment.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's data directory: its lock, its identity, the checkpoints and the partitions' logs.
 *
 * <p>Any thread that may block can call it. The caller must serialize the calls for one partition.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DataDirectory.class);
    public static final String LOCK = ".lock";

    // Above MANY_LOGS logs, the index files of active segments lag by up to INDEX_LAG_BYTES.
    private static final int MANY_LOGS = 500;
    private static final int INDEX_LAG_BYTES = 128 << 10;

    private final FileStore store;
    private final Path root;
    private final Closeable lock;
    private final DirectoryMetadata metadata;
    private final PartitionDirectories directories;
    private final Checkpoints checkpoints;
    private final FormerEnds formerEnds;
    private final DeferredLogs deferredLogs;
    private final DeferredRecovery deferred;
    private final Journal journal;
    private final JournalReplay replay;
    private final SyncedMark synced;
    private final LogOpener opener;
    private final KeptDirectories kept;
    private final KeptTransitions transitions;
    private final DiskSpace diskSpace;
    private final ScanBuffers buffers = new ScanBuffers();
    private final Optional<TrustedTimeFile> trustedTime;
    private final boolean stoppedCleanly;
    private final long previousBrokerEpoch;
    private final long brokerEpoch;
    private final List<DeletedLog> deleted = new ArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean hadOfflineOrCorruptLog = new AtomicBoolean();
    private final AtomicBoolean largeSegments = new AtomicBoolean();
    private final MovedLogs changes = new MovedLogs();
    private volatile Predicate<TopicId> keepsSegments = _ -> false;
    private DirectoryMetadata.Identity identity;

    /** Whether this process has created a log without files. Guarded by this. */
    private boolean defersFiles;

    /** The entries of the root at startup, until {@link #readAhead} takes them. Guarded by this. */
    private List<Path> children;

    private @Nullable CompletableFuture<Map<Path, FoundPartition>>
            pendingReadAhead; // guarded by this

    /**
     * A log that is waiting for its readers to finish. {@code directory} is null if no files are to
     * be deleted.
     */
    private record DeletedLog(PartitionLog log, @Nullable Path directory) {}

    private DataDirectory(
            FileStore store,
            Path root,
            Closeable lock,
            LostIdentity lost,
            long marginBytes,
            Clock clock,
            RandomGenerator random)
            throws IOException {
        this.store = store;
        this.root = root;
        this.lock = lock;
        this.metadata = new DirectoryMetadata(store, root);
        this.directories = new PartitionDirectories(store, root);
        this.trustedTime = TrustedTimeFile.recover(store, root);
        metadata.repair(lost);
        this.children = store.list(root);
        boolean fresh =
                !directories.any(children) && !store.exists(root.resolve(DeferredLogs.FILE));
        this.identity = metadata.identity(random, !fresh);
        boolean wasSynced = metadata.wasSynced();
        this.previousBrokerEpoch = metadata.lastBootEpoch();
        this.brokerEpoch = metadata.nextBootEpoch(clock.millis());
        this.stoppedCleanly = metadata.takeCleanStop();
        this.checkpoints = new Checkpoints(store, root);
        this.formerEnds = new FormerEnds(store, root);
        this.diskSpace = new DiskSpace(store, root, marginBytes);
        this.synced = new SyncedMark(store, root, brokerEpoch);
        JournalDirectory journalFiles = new JournalDirectory(store, root);
        this.journal = new Journal(journalFiles, new JournalOwner(random));
        this.deferredLogs = new DeferredLogs(store, root);
        this.deferred = new DeferredRecovery(store, root, deferredLogs, directories);
        this.kept = new KeptDirectories(store, root, directories, children);
        this.replay =
                new JournalReplay(journalFiles, journal, directories, checkpoints, deferred, kept);
        this.opener =
                new LogOpener(checkpoints, journal, replay, deferred, stoppedCleanly, wasSynced);
        this.transitions =
                new KeptTransitions(
                        store,
                        directories,
                        kept,
                        checkpoints,
                        journal,
                        replay,
                        deferred,
                        this::retire);
        checkpoints.read(fresh);
        directories.deleteLeftOvers(children);
        boolean knowsDeferredLogs =
                deferred.start(
                        checkpoints, identity.format() == DirectoryMetadata.DEFERRING_FORMAT);
        if (identity.hasJournal()) {
            replay.run(knowsDeferredLogs);
        } else {
            journalFiles.delete(); // A crash may have interrupted its creation or its removal.
        }
    }

    private final class JournalOwner implements Journal.Owner {
        private final RandomGenerator random;

        JournalOwner(RandomGenerator random) {
            this.random = random;
        }

        @Override
        public void needsReplay(boolean needed) throws IOException {
            synchronized (DataDirectory.this) {
                identity = identity.withJournal(needed, defersFiles);
                metadata.save(identity);
            }
        }

        @Override
        public void writeRecoveryPoints() throws IOException {
            persistIndexes(checkpoints.logs(), checkpoints.logCount());
            checkpoints.writeRecoveryPoints();
            deferredLogs.saveChanges();
        }

        @Override
        public long freeBytes() throws IOException {
            return diskSpace.freeBytes();
        }

        @Override
        public long newJournalId() {
            return random.nextLong();
        }
    }

    /** As the other {@code open}, for a caller that cannot recover a lost directory identity. */
    public static DataDirectory open(
            FileStore store, Path root, long marginBytes, Clock clock, RandomGenerator random)
            throws IOException {
        return open(store, root, LostIdentity.UNKNOWN, marginBytes, clock, random);
    }

    /**
     * Locks the directory, creates it if it is missing, reads its metadata and removes the clean
     * shutdown marker.
     *
     * @param lost consulted if the identity file and its copy are both missing or corrupt
     * @param marginBytes disk space that records may not use, so that the metadata log and the
     *     internal topics can be written when the disk is full
     * @throws IOException if another broker has locked the directory, if its format is unknown, or
     *     if it cannot be read or written; the message says what to do
     */
    public static DataDirectory open(
            FileStore store,
            Path root,
            LostIdentity lost,
            long marginBytes,
            Clock clock,
            RandomGenerator random)
            throws IOException {
        Closeable lock = DirectoryLock.take(store, root);
        try {
            return new DataDirectory(store, root, lock, lost, marginBytes, clock, random);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** The cluster and node that own this directory; empty before the first {@link #claim}. */
    public synchronized Optional<DirectoryIdentity> identity() {
        return identity.claimed();
    }

    /**
     * Durably assigns the directory to this node of this cluster, or verifies the existing
     * assignment.
     *
     * @throws IOException if the directory belongs to another node or cluster; the message names
     *     both the owner and the caller
     */
    public synchronized DirectoryIdentity claim(String clusterId, String nodeId)
            throws IOException {
        Optional<DirectoryIdentity> present = identity.claimed();
        if (present.isPresent()) {
            return metadata.checkSame(present.get(), clusterId, nodeId);
        }
        DirectoryMetadata.Identity claimed =
                new DirectoryMetadata.Identity(
                        identity.format(), identity.directoryId(), clusterId, nodeId);
        metadata.save(claimed);
        identity = claimed;
        return new DirectoryIdentity(clusterId, nodeId, claimed.directoryId());
    }

    /** The random ID of this directory, generated when it was first opened. */
    public synchronized String directoryId() {
        return identity.directoryId();
    }

    /** The epoch of this broker incarnation, which is larger than that of every earlier one. */
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /**
     * Whether the incarnation with this epoch is known to have used another copy of the directory.
     */
    public boolean missedStart(long otherBrokerEpoch) {
        return previousBrokerEpoch > 0
                && previousBrokerEpoch < otherBrokerEpoch
                && otherBrokerEpoch != brokerEpoch;
    }

    /**
     * Restores the previous incarnation's epoch, because this incarnation has not registered. The
     * next start then gets the same result from {@link #missedStart}.
     */
    public void forgetStart() throws IOException {
        metadata.saveBootEpoch(previousBrokerEpoch);
    }

    /** Whether the previous incarnation ended with {@link #closeCleanly}. */
    public boolean stoppedCleanly() {
        return stoppedCleanly;
    }

    /** The time that the previous incarnation trusted; empty for a new directory. */
    public Optional<TrustedTimeFile> trustedTime() {
        return trustedTime;
    }

    /** The path that was passed to {@code open}. */
    public Path root() {
        return root;
    }

    /** Whether any partition exists here, with or without a directory. Reads no partition. */
    public boolean holdsPartitions() throws IOException {
        return !deferredLogs.names().isEmpty() || directories.countInUse() > 0;
    }

    /** The partitions that have a directory here. */
    public List<FoundPartition> found() throws IOException {
        return found(Runnable::run);
    }

    /** As {@link #found()}, but reads on {@code readers}, in parallel if possible. */
    public List<FoundPartition> found(Executor readers) throws IOException {
        CompletableFuture<Map<Path, FoundPartition>> read;
        synchronized (this) {
            read = pendingReadAhead;
            pendingReadAhead = null;
        }
        List<FoundPartition> found =
                directories.found(
                        checkpoints::partitionIn, read == null ? Map.of() : read.join(), readers);
        // A directory that startup could not complete must not be replaced by a new log.
        Set<PartitionName> known =
                found.stream().map(FoundPartition::name).collect(Collectors.toSet());
        deferredLogs.names().stream()
                .filter(name -> !known.contains(name) && needsOpening(name))
                .forEach(name -> found.add(deferred.partition(name)));
        return found;
    }

    private boolean needsOpening(PartitionName listed) {
        return deferred.hasDirectory(listed) || replay.createsFiles(listed);
    }

    /**
     * The empty partitions that never got files, which {@link #found} omits. The caller creates
     * each again, keeps it, or calls {@link #forget}.
     */
    public List<FoundPartition> withoutFiles() {
        return deferredLogs.names().stream()
                .filter(name -> !needsOpening(name))
                .map(deferred::partition)
                .toList();
    }

    /** Deletes a partition that {@link #withoutFiles} has returned. */
    public void forget(FoundPartition empty) {
        deferredLogs.remove(empty.name());
    }

    /**
     * Starts reading the partition directories for the next call of {@link #found}. No partition
     * may be created or removed before that call. Changes no file.
     */
    public synchronized void readAhead(Executor reader) {
        List<Path> unread = children;
        children = List.of();
        pendingReadAhead = CompletableFuture.supplyAsync(() -> directories.sound(unread), reader);
    }

    /** Renames the directory of an unknown partition, so that it is neither used nor deleted. */
    public Path setAside(FoundPartition unknown) throws IOException {
        replay.abandon(unknown);
        if (deferredLogs.contains(unknown.name())) {
            deferred.makeDurable(unknown.name());
            deferredLogs.withdraw(unknown.name());
        }
        return directories.setAside(unknown.directory());
    }

    /** The directories that an undeletion can restore. */
    public KeptDirectories kept() {
        return kept;
    }

    /** Converts logs into kept directories, and kept directories into logs. */
    public KeptTransitions keptTransitions() {
        return transitions;
    }

    /**
     * Opens the logs in parallel at startup, and waits. The results are in the order of the input.
     */
    public List<OpenedLog> openLogs(
            List<LogToOpen> logs, Executor executor, OpenProgress progress) {
        List<LogOpener.Found> found =
                logs.stream()
                        .map(each -> new LogOpener.Found(each, context(each.partition())))
                        .toList();
        List<OpenedLog> opened = opener.open(found, executor, progress);
        deferredLogs.saveChanges();
        checkpoints.replaceLostPoints();
        if (opened.stream().allMatch(OpenedLog.Ready.class::isInstance)) {
            synced.finished();
            synced.renew();
        }
        return opened;
    }

    /** Tries again to open a log that {@link #openLogs} could not open. */
    public OpenedLog openAgain(LogToOpen log) {
        OpenedLog opened = opener.openAgain(new LogOpener.Found(log, context(log.partition())));
        deferredLogs.saveChanges();
        return opened;
    }

    /**
     * Renames the unreadable segment of a log that is not open, and so sets it aside. The log then
     * opens without those records, and its repair fetches them.
     */
    public void moveOutUnreadable(OpenedLog.Failed log) throws IOException {
        Path segment = log.unreadable();
        OptionalLong base =
                segment == null
                        ? OptionalLong.empty()
                        : SegmentFiles.number(segment, "", SegmentFiles.LOG);
        if (segment != null && base.isPresent()) {
            // The time index stays, as evidence that retention has not deleted the segment.
            Path aside = context(log.partition()).files(base.getAsLong()).unusedCutFile(store);
            store.rename(segment, aside);
            store.syncDirectory(log.partition().directory());
            LOGGER.error(
                    "{} cannot be read, so it was renamed to {}; its records are fetched from other replicas",
                    segment,
                    aside);
        }
    }

    private LogContext context(FoundPartition partition) {
        return context(partition, deferredLogs.storeFor(partition.name()));
    }

    private LogContext context(FoundPartition partition, FileStore files) {
        TopicId topicId = partition.topicId();
        return new LogContext(
                files,
                partition.directory(),
                partition.topicPartition(),
                topicId,
                diskSpace.shareOf(partition.topicPartition().topic()),
                buffers,
                checkpoints::writeRecoveryPoints,
                offset -> checkpoints.lowerHighWatermark(partition.name(), offset),
                hadOfflineOrCorruptLog,
                largeSegments,
                changes.reporter(partition.topicPartition()),
                synced,
                () -> keepsSegments.test(topicId));
    }

    /**
     * Sets the topics whose logs keep the segments that are dropped from the start of the log. Call
     * it before any log is opened. The predicate must not block.
     */
    public void keepSegmentsOf(Predicate<TopicId> topics) {
        keepsSegments = topics;
    }

    /** The logs whose start or end offset has changed, or that were deleted. */
    public MovedLogs changes() {
        return changes;
    }

    /** Number of open logs. */
    public int logCount() {
        return checkpoints.logCount();
    }

    /**
     * Whether any log has been offline or corrupt since startup. If not, callers need not search
     * for such a log.
     */
    public boolean hadOfflineOrCorruptLog() {
        return hadOfflineOrCorruptLog.get();
    }

    /** The sum of {@link PartitionLog#segmentHeapBytes} of all open logs. Does not block. */
    public long segmentHeapBytes() {
        long bytes = 0;
        for (PartitionLog log : checkpoints.logs()) {
            bytes += log.segmentHeapBytes();
        }
        return bytes;
    }

    /**
     * Sets whether logs ignore segment sizes and ages below those of {@link LogConfig#DEFAULT}, so
     * that they add few segments while memory is short.
     */
    public void useLargeSegments(boolean enabled) {
        largeSegments.set(enabled);
    }

    /** Creates an empty log, durably. */
    public PartitionLog createLog(
            TopicPartition partition, TopicId topicId, LogConfig config, ProducerState producers)
            throws IOException {
        NewLog newLog = new NewLog(new PartitionName(partition, topicId), config, producers);
        createLogs(List.of(newLog), Runnable::run);
        return newLog.log();
    }

    /** Creates empty logs durably, in parallel on {@code threads}, and waits for all results. */
    public void createLogs(List<NewLog> logs, Executor threads) {
        if (diskSpace.full()) {
            // On a full disk, new files are not deferred, so the creation reports the error.
            logs.forEach(log -> log.mayDefer &= deferredLogs.contains(log.name));
        }
        new LogCreator(
                        store,
                        directories,
                        checkpoints,
                        journal,
                        synced,
                        opener,
                        deferredLogs,
                        this::beginDeferring,
                        this::context)
                .create(logs, threads);
    }

    /** Stores a long list of partitions without files in a format that 0.4.0 cannot read. */
    public void appendDeferredChanges() {
        deferredLogs.appendChanges();
    }

    private synchronized void beginDeferring() throws IOException {
        defersFiles = true;
        DirectoryMetadata.Identity next = identity.withJournal(identity.hasJournal(), true);
        if (!next.equals(identity)) {
            metadata.save(next);
            identity = next;
        }
    }

    /**
     * Durably renames a log's directory for deletion, and deletes it once all readers have released
     * the log.
     */
    public void deleteLog(PartitionLog log) throws IOException {
        deleteLog(log, () -> directories.markDeleted(log.directory()));
    }

    /**
     * As {@link #deleteLog(PartitionLog)}, but keeps the records that truncations have set aside,
     * because no new replica receives them.
     */
    public void deleteReassignedLog(PartitionLog log) throws IOException {
        deleteLog(log, () -> directories.markReassigned(log.directory()));
    }

    private void deleteLog(PartitionLog log, DescriptorWait.Call<Path, IOException> rename)
            throws IOException {
        checkpoints.remove(log);
        changes.reporter(log.topicPartition()).run();
        log.lifecycle().retire();
        PartitionName name = new PartitionName(log.topicPartition(), log.topicId());
        deferredLogs.close(name);
        boolean absent = deferredLogs.contains(name) && !deferred.hasDirectory(name);
        Path renamed = absent ? null : DescriptorWait.call(rename);
        deferred.deleted(name, log.logEndOffset() > 0);
        log.lifecycle().deleted();
        synchronized (deleted) {
            deleted.add(new DeletedLog(log, renamed));
        }
        reapDeleted();
    }

    /** Closes a flushed log, and keeps its files. */
    private void retire(PartitionLog log) {
        changes.reporter(log.topicPartition()).run();
        log.lifecycle().deleted();
        log.lifecycle().retire();
        if (!log.lifecycle().allClosed()) {
            synchronized (deleted) {
                deleted.add(new DeletedLog(log, null));
            }
        }
    }

    /** Frees the disk space of the deleted logs that no reader holds any more. */
    public void reapDeleted() throws IOException {
        List<DeletedLog> closed = new ArrayList<>();
        synchronized (deleted) {
            deleted.removeIf(log -> log.log().lifecycle().allClosed() && closed.add(log));
        }
        for (DeletedLog log : closed) {
            Path marked = log.directory();
            if (marked != null) {
                DescriptorWait.run(() -> directories.deleteMarked(marked));
            }
        }
    }

    /**
     * The checkpointed high watermark, capped at the log end offset. Without a checkpoint, the log
     * start offset.
     */
    public long highWatermark(PartitionLog log) {
        return checkpoints.highWatermark(log);
    }

    /**
     * The offset below which the previous incarnation guaranteed to have all records of the
     * partition. It is the maximum of the recorded high watermark, the recovery point and the end
     * of the last journal entry, or 0 if nothing was recorded. A truncation by an undeletion lowers
     * it. A log that ends below this offset has lost records.
     */
    public long guaranteedOffset(TopicPartition partition, TopicId topicId) {
        PartitionName name = new PartitionName(partition, topicId);
        return Math.min(
                Math.max(checkpoints.promisedOffset(name), replay.endOffset(name)),
                opener.truncatedAt(name));
    }

    /** The log start offset that the previous incarnation has recorded, or 0. */
    public long formerStartOffset(PartitionName name) {
        return checkpoints.formerStartOffset(name);
    }

    /** The offsets at which the logs that have lost their last records must continue. */
    public FormerEnds formerEnds() {
        return formerEnds;
    }

    /** Whether the journal was corrupt at startup, so that any log may have lost its end. */
    public boolean hadCorruptJournal() {
        return replay.wasCorrupt();
    }

    /** The file store of this directory, for data other than the logs. */
    public FileStore files() {
        return store;
    }

    public Journal journal() {
        return journal;
    }

    /**
     * Writes the recovery points, log start offsets, high watermarks and indexes of all open logs.
     * Call it every second, and never on the path of an acknowledgement.
     */
    public void writeCheckpoints(Map<TopicPartition, Long> highWatermarks) throws IOException {
        persistIndexes(checkpoints.logs(), checkpoints.logCount());
        checkpoints.writeRecoveryPoints();
        checkpoints.writeHighWatermarks(highWatermarks);
        formerEnds.saveChanges();
        deferredLogs.saveChanges();
        synced.renew();
    }

    /** As {@link #writeCheckpoints}, but visits only these logs. The others keep their entries. */
    public void writeCheckpointsOf(Map<PartitionLog, Long> highWatermarks) throws IOException {
        persistIndexes(highWatermarks.keySet(), checkpoints.logCount());
        checkpoints.writeOnly(highWatermarks);
        formerEnds.saveChanges();
        deferredLogs.saveChanges();
        synced.renew();
    }

    /**
     * With many logs, each log gets few index entries between two checkpoints, and writing them
     * would cost more than the rest of the checkpoint. Recovery after a crash rebuilds the missing
     * entries.
     */
    private static void persistIndexes(Collection<PartitionLog> logs, int openLogs) {
        int lagBytes = openLogs > MANY_LOGS ? INDEX_LAG_BYTES : 0;
        logs.forEach(log -> log.lifecycle().persistIndexes(lagBytes));
    }

    /** Writes the cleaner offsets, so that compaction need not start over after a restart. */
    public void writeCleanerOffsets() throws IOException {
        checkpoints.writeCleanerOffsets();
    }

    /**
     * Checks the disk without causing additional writes. Fails if the disk no longer accepts
     * writes, for example because the operating system has made it read-only after an error. Call
     * it every second.
     */
    public void checkDisk() throws IOException {
        store.syncDirectory(root);
        if (!store.isWritable(root)) {
            throw new IOException(root + " can no longer be modified");
        }
    }

    /**
     * Durably rewrites a small file with the same content. If that fails, the disk rejects every
     * write.
     *
     * @throws io.mlog.storage.file.NoSpaceException if the disk is merely full
     */
    public void tryWriting() throws IOException {
        metadata.saveBootEpoch(brokerEpoch);
    }

    /** Whether a file could not be opened in the last seconds for lack of a file descriptor. */
    public boolean isOutOfDescriptors() {
        return store.isOutOfDescriptors();
    }

    /** The free space of the disk. */
    public DiskSpace diskSpace() {
        return diskSpace;
    }

    /**
     * Flushes and closes every log, removes the journal, and writes the clean shutdown marker,
     * which lets the next start skip its scan. No round or checkpoint of the journal may be
     * running.
     */
    public void closeCleanly(Map<TopicPartition, Long> highWatermarks) throws IOException {
        boolean clean = true;
        for (PartitionLog log : checkpoints.logs()) {
            try {
                log.closeCleanly();
            } catch (MlogException e) {
                LOGGER.error("the shutdown is not clean: {}", e.reason());
                clean = false;
            }
        }
        checkpoints.writeRecoveryPoints();
        checkpoints.writeHighWatermarks(highWatermarks);
        deferredLogs.saveChanges();
        if (clean && journal.remove()) {
            synced.delete();
            // A log that was not opened since a crash still has its outdated recovery point.
            if (stoppedCleanly || areAllDirectoriesOpen()) {
                metadata.markCleanStop(brokerEpoch);
            }
        }
        close();
    }

    private boolean areAllDirectoriesOpen() throws IOException {
        return checkpoints.logs().stream().filter(log -> store.exists(log.directory())).count()
                >= directories.countInUse();
    }

    /**
     * Closes all files and releases the lock. Without {@link #closeCleanly}, the next start runs
     * recovery.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        journal.close();
        checkpoints.logs().forEach(PartitionLog::close);
        try {
            lock.close();
        } catch (IOException e) {
            LOGGER.warn("cannot release the lock of {}: {}", root, e.getMessage());
        }
    }
}

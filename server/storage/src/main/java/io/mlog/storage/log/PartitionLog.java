package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.LoopBudget;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.compaction.CompactionBacklog;
import io.mlog.storage.compaction.CompactionConfig;
import io.mlog.storage.compaction.CompactionRun;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalRound;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.LogRecovery;
import io.mlog.storage.runs.Run;
import io.mlog.storage.runs.RunSet;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.FoundBatch;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition on this broker's disk.
 *
 * <p>The methods are grouped by the thread that calls them. The "writer" methods are called with
 * the partition lock held, so one runs at a time. Any thread may call the "readers" methods at any
 * time. The flusher calls {@link #flush}. Any thread that may block can call the "maintenance"
 * methods. Calling threads must not be interrupted.
 *
 * <p>A rejected call throws {@link io.mlog.model.MlogException}. A failed write or fsync takes the
 * log offline permanently ({@code STORAGE_ERROR}). The log stays online if the disk is full ({@code
 * DISK_FULL}) or file descriptors run out ({@code STORAGE_ERROR} for that call only).
 */
public final class PartitionLog {
    private final LogState log;
    private final ProducerState producers;
    private final ProducerSnapshots snapshots;
    private final LogFlush flush;
    private final JournalLink journal;
    private final LogReader reader;
    private final StableReader stable;
    private final LogScrubber scrubber;
    private final LogAppender appender;
    private final LogCompactor compactor;
    private final LogTruncator truncator;
    private final Retention retention;
    private final ProducerBase producerBase;
    private final LogLifecycle lifecycle;
    private @Nullable LogRepair repair; // guarded by this
    private volatile long formerEndOffset;

    public PartitionLog(
            LogContext context,
            Journal shared,
            LogConfig config,
            ProducerState producers,
            ProducerSnapshots snapshots,
            LogRecovery.Recovered recovered,
            CleanerOffset cleaned) {
        this.log =
                new LogState(
                        context,
                        recovered.segments(),
                        recovered.epochs(),
                        recovered.logStartOffset(),
                        recovered.mark(),
                        recovered.files().stream().anyMatch(Run::isRun));
        this.producers = producers;
        this.snapshots = snapshots;
        Segment active = log.segments().active();
        BatchBoundary end = active.end();
        LogPosition flushed = new LogPosition(active.baseOffset(), end.position(), end.offset());
        this.flush = new LogFlush(log, snapshots, flushed, recovered.savedEpochs());
        this.journal = new JournalLink(log, flush, shared);
        flush.compareWithEntries(journal::entriesEndBefore);
        SetAsideSegments setAside = new SetAsideSegments(log, journal);
        this.lifecycle = new LogLifecycle(log, flush, journal, setAside, producers, snapshots);
        this.reader = new LogReader(log);
        this.stable = new StableReader(log, reader);
        this.scrubber = new LogScrubber(log, reader, flush, lifecycle::persistIndexes);
        this.appender = new LogAppender(log, flush, journal, producers, snapshots, config);
        this.compactor = new LogCompactor(log, flush, journal, cleaned);
        this.truncator = new LogTruncator(log, flush, journal, compactor, setAside);
        this.retention = new Retention(log, appender, truncator);
        this.producerBase = new ProducerBase(log, flush, producers, snapshots);
        recovered.report().damages().forEach(log.health()::damaged);
    }

    /** The partition of this log. */
    public TopicPartition topicPartition() {
        return log.topicPartition();
    }

    /** The topic's permanent identity. */
    public TopicId topicId() {
        return log.context().topicId();
    }

    // ---- writer

    /**
     * Appends whole batches as the leader. Assigns their offsets and leader epoch, writes them
     * once, and rolls the segment when it is due. The caller has validated the batches ({@link
     * io.mlog.records.BatchCheck}); only their sizes are checked again. The batches are not durable
     * until {@link #flush} has returned an offset beyond them.
     *
     * @param batches a direct buffer, read from position to limit; afterwards its position equals
     *     its limit
     * @param leaderEpoch at least the leader epoch of the last append
     * @param nowMs the time of the append, in ms since the epoch
     * @return the base offset of the first batch; the last batch ends at {@link #logEndOffset}
     * @throws io.mlog.model.MlogException DISK_FULL: nothing was appended, and the log stays
     *     online; STORAGE_ERROR: the log is offline; CORRUPT_MESSAGE: the buffer does not contain
     *     whole batches
     */
    public long append(ByteBuffer batches, int leaderEpoch, long nowMs) {
        return append(batches, leaderEpoch, nowMs, false);
    }

    /**
     * As {@link #append(ByteBuffer, int, long)}.
     *
     * @param mayBuffer whether the batches may stay in the process's memory. The caller must then
     *     not acknowledge them before {@link #flushedOffset} has passed them.
     */
    public long append(ByteBuffer batches, int leaderEpoch, long nowMs, boolean mayBuffer) {
        return appender.append(batches, leaderEpoch, nowMs, mayBuffer);
    }

    /**
     * Appends whole batches from another replica's log unchanged, with their offsets and leader
     * epochs, and adds them to the {@link ProducerState}. The caller has verified their checksums.
     * This method checks again that their offsets and epochs continue this log. If the append fails
     * midway, the batches before the failure stay appended.
     *
     * @param batches read from position to limit; afterwards its position equals its limit
     * @param nowMs the time of the append, in ms since the epoch
     * @throws io.mlog.model.MlogException as {@link #append}
     */
    public void appendAsFollower(ByteBuffer batches, long nowMs) {
        appendAsFollower(batches, nowMs, false);
    }

    /**
     * As {@link #appendAsFollower(ByteBuffer, long)}, and may buffer the batches like an append.
     */
    public void appendAsFollower(ByteBuffer batches, long nowMs, boolean mayBuffer) {
        appender.appendAsFollower(batches, nowMs, mayBuffer);
    }

    /**
     * Writes the buffered appends to the segment's file, without an fsync. Any thread may call it.
     *
     * @throws io.mlog.model.MlogException DISK_FULL, STORAGE_ERROR
     */
    public void writeBuffered() {
        log.writeBuffered();
    }

    /** Whether some appends are not in the segment's file yet. Any thread may call it. */
    public boolean hasBufferedAppends() {
        return log.segments().active().file().hasUnwritten();
    }

    /**
     * Prevents a slow system clock from making the segments that are written from now on look old.
     *
     * @param correctedClockMs supplies the time that may be the correct one; empty if the system
     *     clock is not slow
     */
    public void redateBy(Supplier<OptionalLong> correctedClockMs) {
        log.redateBy(correctedClockMs);
    }

    /** Rolls a new segment, unless the active segment is empty. */
    public void roll() {
        log.health().check();
        appender.roll();
    }

    /**
     * Rolls the active segment before the log start offset advances to {@code offset}, if the
     * segment's first records are to be {@link #kept}. Otherwise they would not be kept until the
     * segment is full.
     */
    public void rollToKeep(long offset) {
        if (offset > Math.max(logStartOffset(), log.segments().active().baseOffset())
                && log.kept().isActive()) {
            try {
                roll();
            } catch (MlogException failure) {
                // On a full disk the log start must still move, because that frees space.
                if (failure.code() != ErrorCode.DISK_FULL) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Removes all records at and above {@code offset}, and the other records of the batch that
     * contains it. Lowers the recovery point durably first, so it blocks. The producer state is
     * restored to match.
     *
     * @return the new log end offset, at most {@code offset}
     */
    public long truncateTo(long offset) {
        log.health().check();
        if (offset >= logEndOffset()) {
            return logEndOffset();
        }
        runTruncation("truncating to offset " + offset, () -> truncator.truncateTo(offset));
        return logEndOffset();
    }

    /**
     * Removes all records. Afterwards the log is empty, starts and ends at {@code offset}, and
     * everything below that offset counts as durable. The segments of a corrupt log remain as
     * {@link SetAsideSegments}. Blocks as {@link #truncateTo} does.
     */
    public void restartAt(long offset) {
        restartAt(offset, false);
    }

    /**
     * As {@link #restartAt(long)}.
     *
     * @param keep whether the old segments stay as files until their records are in the log again
     */
    public void restartAt(long offset, boolean keep) {
        log.health().check();
        long end = logEndOffset();
        try {
            runTruncation(
                    "resetting the log to offset " + offset,
                    () -> truncator.restartAt(offset, keep));
        } catch (MlogException failure) {
            if (logEndOffset() < end && offlineReason().isEmpty()) {
                // The disk is full, so only the truncation has succeeded.
                runTruncation("rebuilding the producer state", () -> {});
            }
            throw failure;
        }
        log.health().whole();
    }

    /**
     * As {@link #restartAt(long)}, for a log that continues records in the remote store.
     *
     * @param lastEpoch leader epoch of the record before {@code offset}; -1 if it is not known
     * @param snapshot the producer state at {@code offset}; empty if it is not known
     */
    public void restartAt(long offset, int lastEpoch, ByteBuffer snapshot) {
        log.health().check();
        if (snapshot.hasRemaining()) {
            producerBase.replace(offset, snapshot, () -> restartAt(offset));
        } else {
            restartAt(offset);
        }
        if (lastEpoch >= 0 && offset > 0) {
            log.epochs(LeaderEpochs.EMPTY.with(lastEpoch, offset - 1));
            flush.flush();
        }
    }

    /** Whether the producer state was built while some of its batches were corrupt. */
    public boolean isProducerStateIncomplete() {
        return snapshots.isIncomplete();
    }

    /** Rebuilds a producer state that came from corrupt batches, after their repair. Blocks. */
    public void completeProducerState() {
        if (snapshots.isIncomplete()) {
            runTruncation("rebuilding the producer state", () -> {});
        }
    }

    /** The producer state of the records before this log's start. */
    public ProducerBase producerBase() {
        return producerBase;
    }

    /**
     * Copies the records at and above {@code offset} to a file in the log's directory, before they
     * are truncated. Only {@code mlog dump} reads that file. Blocks on the disk.
     *
     * @return the file
     * @throws io.mlog.model.MlogException DISK_FULL, STORAGE_ERROR; no file remains then
     */
    public Path setAsideFrom(long offset) {
        log.health().check();
        try {
            SetAsideCopy copy = new SetAsideCopy(log.context(), reader);
            return DescriptorWait.call(
                    () -> copy.make(Math.max(offset, logStartOffset()), logEndOffset()));
        } catch (NoSpaceException e) {
            throw log.disk().exhausted();
        } catch (IOException e) {
            throw log.health().fail("saving a copy of the records to be truncated failed", e);
        }
    }

    /** Passes whole batches to {@code sink}, in order and in chunks. Blocks. */
    public interface Download {
        void into(Consumer<ByteBuffer> sink) throws IOException;
    }

    /**
     * As {@link #setAsideFrom}, for records in the remote store. Any thread may call it. A failure
     * leaves the log online.
     */
    public Path keepCopyOf(long offset, Download download) throws IOException {
        log.health().check();
        return new SetAsideCopy(log.context(), reader).make(offset, download);
    }

    /**
     * Advances the log start offset to {@code offset} if that is higher, and drops the segments
     * that are entirely below it. The change is durable after {@link LogLifecycle#saveLogStart}, or
     * after the next checkpoint of the data directory.
     *
     * @throws io.mlog.model.MlogException OFFSET_OUT_OF_RANGE if {@code offset} is beyond the log
     *     end offset
     */
    public void advanceLogStart(long offset) {
        log.health().check();
        if (offset <= logStartOffset()) {
            return;
        }
        if (offset > logEndOffset()) {
            throw new MlogException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "records of "
                            + log.topicPartition()
                            + " cannot be deleted before offset "
                            + offset
                            + ": the log end offset is "
                            + logEndOffset());
        }
        truncator.advanceStart(offset);
    }

    /**
     * Drops the segments that exceed {@code limits}, oldest first. Their files are renamed now, and
     * {@link #reapDeleted} frees the disk space. Also rolls an active segment that has reached
     * {@code segment.ms}, because an idle log has no append that would roll it.
     *
     * @param uptimeMs a monotonic clock, for the age of records with future timestamps
     * @return the number of dropped segments
     */
    public int deleteExpired(RetentionLimits limits, long nowMs, long uptimeMs) {
        log.health().check();
        return retention.deleteExpired(limits, nowMs, uptimeMs);
    }

    /**
     * Makes the segments that a fast clock has dated age from {@code nowMs}, also after a restart.
     * Rolls the active segment if it is one of them.
     *
     * @param nowMs the latest time that may be the true one
     * @param limitOffset the high watermark
     */
    public void redateFutureSegments(long nowMs, long limitOffset) {
        log.health().check();
        retention.redateFutureSegments(nowMs, limitOffset);
    }

    /** The offset below which {@link #deleteExpired} would drop closed segments. */
    public long expiredEnd(RetentionLimits limits, long nowMs, long uptimeMs) {
        return retention.expiredEnd(limits, nowMs, uptimeMs);
    }

    /**
     * The end offset of the oldest segments that together have at least {@code bytes}, or the log
     * end offset if the log is smaller.
     */
    public long endOfFirstSegments(long bytes) {
        long remainingBytes = bytes;
        for (Segment segment : log.segments().list()) {
            remainingBytes -= segment.end().position();
            if (remainingBytes <= 0) {
                return segment.end().offset();
            }
        }
        return logEndOffset();
    }

    /** The time of the latest append to the segments that have offsets in this range. */
    public long lastAppendMs(long from, long to) {
        long latestMs = 0;
        for (Segment segment : log.segments().list()) {
            if (segment.baseOffset() < to && segment.end().offset() > from) {
                latestMs = Math.max(latestMs, segment.lastAppendMs());
            }
        }
        return latestMs;
    }

    /**
     * Rolls the active segment, so that it can be compacted, if its first record is at least {@code
     * ageMs} old and all its records are committed.
     *
     * @param limitOffset the high watermark
     */
    public void rollIfOlder(long nowMs, long ageMs, long limitOffset) {
        log.health().check();
        retention.rollIfOlder(nowMs, ageMs, limitOffset);
    }

    /**
     * Plans a compaction of the part that {@link #dirtiness} describes; empty when there is nothing
     * to do.
     *
     * @param lastStableOffset compaction stays below it
     * @param allInSync whether every replica has all transaction markers. A replica that missed a
     *     marker would keep its transaction open forever, as would a producer snapshot from before
     *     the marker.
     */
    public Optional<CompactionRun> compaction(
            CompactionConfig compaction, long nowMs, long lastStableOffset, boolean allInSync) {
        log.health().check();
        return compactor.plan(
                compaction,
                nowMs,
                lastStableOffset,
                allInSync ? snapshots.oldestOffset() : 0,
                producers,
                appender.config().segmentBytes());
    }

    /** Applies a new configuration, starting with the next append. */
    public void updateConfig(LogConfig newConfig) {
        appender.config(Objects.requireNonNull(newConfig));
    }

    // ---- readers

    /** Loads the objects that an append uses into the CPU's cache. The result is meaningless. */
    public long prefetch() {
        return log.segments().active().prefetch()
                + flushedOffset()
                + log.epochs().latest()
                + log.topicPartition().partition()
                + appender.config().segmentBytes()
                + (log.health().offlineReason().isPresent() ? 1 : 0)
                + (journal.entries().isRegistered() ? 1 : 0);
    }

    /** The first readable offset. */
    public long logStartOffset() {
        return log.startOffset();
    }

    /** The offset that the next record will get. */
    public long logEndOffset() {
        return log.endOffset();
    }

    /**
     * Where the log ended before it lost its last records; 0 if no loss is pending. A leader must
     * not assign the offsets below it again.
     */
    public long formerEndOffset() {
        return formerEndOffset;
    }

    /** Sets {@link #formerEndOffset()}. Any thread; does not block. */
    public void formerEndOffset(long offset) {
        formerEndOffset = offset;
    }

    /** The first offset that is not yet durable on this disk, in the segments or in the journal. */
    public long flushedOffset() {
        return journal.durable().offset();
    }

    /** The total size of all segments. */
    public long sizeBytes() {
        return LogSegments.sizeBytes(log.segments().list());
    }

    /** An estimate of the bytes from {@code offset} to the log end, which needs no I/O. */
    public long estimateBytesFrom(long offset) {
        return LogSegments.estimateBytesFrom(log.segments().list(), offset);
    }

    /** The first offset that is not in a closed segment. */
    public long activeBaseOffset() {
        return log.segments().active().baseOffset();
    }

    /** Number of segments, the active one included. */
    public int segmentCount() {
        return log.segments().list().length;
    }

    /**
     * An estimate of the heap that grows with the log: the segments after the first, the index
     * entries that are not mapped, and the leader epochs.
     */
    public long segmentHeapBytes() {
        Segment[] list = log.segments().list();
        long bytes = log.epochs().heapBytes() + (list.length - 1L) * list[0].fixedHeapBytes();
        for (Segment segment : list) {
            bytes += segment.indexHeapBytes();
        }
        return bytes;
    }

    /** Whether the disk has space for a compaction, as of the last measurement. */
    public boolean mayCompact() {
        return log.disk().mayCompact();
    }

    /** How much data below the last stable offset remains to be compacted. */
    public CompactionBacklog dirtiness(
            CompactionConfig compaction, long nowMs, long lastStableOffset) {
        return compactor.dirtiness(compaction, nowMs, lastStableOffset);
    }

    /** The corruption that prevents compaction; empty if the log can be compacted. */
    public Optional<Damage> uncleanable() {
        return compactor.uncleanable();
    }

    /** First offset that was not compacted yet. */
    public long cleanedOffset() {
        return compactor.cleaned().offset();
    }

    /** As {@link #cleanedOffset}, but includes compactions that are running or were stopped. */
    public long compactionReach() {
        return compactor.reach();
    }

    /** How often compaction has replaced segments since the log was opened. */
    public long compactionSwaps() {
        return compactor.swaps();
    }

    /** Whether a closed segment cannot be compacted until the next {@link #flush}. */
    public boolean compactionAwaitsFlush() {
        return flush.flushed().segmentBase() < log.segments().active().baseOffset();
    }

    /**
     * Reads whole batches from one segment, starting with the batch that contains {@code offset}.
     * All returned batches are below {@code limitOffset}. Bytes that this process has neither
     * written nor verified in the last ten seconds are verified first, which may block on the disk.
     *
     * @param maxBytes the maximum number of bytes to return, at least 0
     * @param limitOffset the first offset that must not be returned: the high watermark, the last
     *     stable offset or the log end offset
     * @param atLeastOneBatch whether to return the first batch even if it exceeds {@code maxBytes}
     * @return a slice that the caller must release; empty at or beyond the limit
     * @throws io.mlog.model.MlogException OFFSET_OUT_OF_RANGE, CORRUPT_MESSAGE, STORAGE_ERROR
     */
    public RecordsSlice read(long offset, int maxBytes, long limitOffset, boolean atLeastOneBatch) {
        return reader.read(offset, maxBytes, limitOffset, atLeastOneBatch);
    }

    /**
     * The reader for an event loop. It verifies every batch, and throws {@link
     * io.mlog.records.HandOffException} if the batches are not cached, are corrupt or exceed the
     * budget.
     *
     * @param budget null for a reader that may block
     */
    public LogReader reader(@Nullable LoopBudget budget) {
        return reader.within(budget);
    }

    /** The reader for {@code read_committed} consumers. */
    public StableReader stable() {
        return stable;
    }

    /**
     * Estimates whether a {@link #read} at {@code offset} would neither wait for the disk nor
     * verify checksums. The estimate itself does neither.
     */
    public boolean canReadWithoutBlocking(long offset, int maxBytes) {
        return reader.canReadWithoutBlocking(offset, maxBytes);
    }

    /**
     * Finds the first batch whose maximum timestamp is at or after {@code timestampMs}. The batch
     * must have a record at or after {@code fromOffset}, and lie entirely below {@code
     * limitOffset}. Blocks on the disk.
     */
    public Optional<FoundBatch> offsetForTimestamp(
            long timestampMs, long fromOffset, long limitOffset) {
        return reader.offsetForTimestamp(timestampMs, fromOffset, limitOffset);
    }

    /** The first batch between these offsets with the largest timestamp. Blocks on the disk. */
    public Optional<FoundBatch> maxTimestampOffset(long fromOffset, long limitOffset) {
        return reader.maxTimestampOffset(fromOffset, limitOffset);
    }

    /**
     * The leader epoch of the record at {@code offset}, or of the next record at the log end
     * offset; -1 if there is none.
     */
    public int epochForOffset(long offset) {
        return log.epochs().epochAt(offset);
    }

    /** Leader epoch of the last record, -1 when there is none. */
    public int latestEpoch() {
        return log.epochs().latest();
    }

    /**
     * The largest epoch at or below {@code leaderEpoch} and the offset where it ended; (-1, -1)
     * when there is none.
     */
    public OffsetAndEpoch endOffsetOfEpoch(int leaderEpoch) {
        return log.epochs().endOf(leaderEpoch, logEndOffset());
    }

    /**
     * Leader epoch of the first record, and where it began, which may be below the log start; (-1,
     * -1) when there is none.
     */
    public OffsetAndEpoch firstEpoch() {
        return log.epochs().first();
    }

    /** Whether a crash would lose {@link #latestEpoch} if its records have left the log. */
    public boolean hasUnsavedEpoch() {
        return flush.lacksLastEpoch();
    }

    /** Why the log is offline, empty when it is not. */
    public Optional<String> offlineReason() {
        return log.health().offlineReason();
    }

    /**
     * Whether corruption was found in the log and has not been removed since. The call is cheap.
     */
    public boolean isCorrupt() {
        return log.health().isDamaged();
    }

    /** Notes corruption that was found other than by a read of this log. */
    public void reportCorruption(Damage corruption) {
        var _ = log.health().damaged(corruption);
    }

    /**
     * A counter that increases whenever corruption is found that is not yet in {@link
     * #corruptions}.
     */
    public long corruptionReportCount() {
        return log.health().reports();
    }

    /** The last 100 corruptions that this process has found. */
    public List<Damage> corruptions() {
        return log.health().damages();
    }

    // ---- flusher

    /**
     * Makes everything appended before the call durable: the dirty segments, the directory entries
     * of new files, and the leader epochs. Runs concurrently with appends. Concurrent calls wait
     * for each other.
     *
     * @return the flushed offset
     * @throws io.mlog.model.MlogException STORAGE_ERROR: the fsync failed or the log was offline;
     *     the fsync is never retried
     */
    public long flush() {
        return flush.flush();
    }

    /**
     * Copies everything that is not durable yet into a round of the journal, instead of a {@link
     * #flush}. Does not wait for the disk.
     *
     * @param whenFlushFails called if the journal later fails to flush the segments
     * @return to be run when the round is durable; null if {@link #flush} must be called instead
     */
    public @Nullable Runnable addTo(JournalRound round, Runnable whenFlushFails) {
        return journal.addTo(round, whenFlushFails);
    }

    /** The bytes of the active segment that are not durable yet. Any thread. */
    public int pendingBytes() {
        return journal.pendingBytes();
    }

    // ---- maintenance

    /**
     * Unlinks the dropped segments that no reader holds, and the {@link SetAsideSegments} whose
     * records are in the log again. May pause for some seconds while it frees large files.
     */
    public void reapDeleted() {
        lifecycle.reapDeleted();
    }

    /**
     * The segments that were dropped from this log, but are kept while a reduction of the retention
     * can be undone.
     */
    public KeptSegments kept() {
        return log.kept();
    }

    /**
     * The first transaction marker of each of these producers between the offsets, in log order. A
     * producer is omitted unless the segments have every batch up to its marker.
     */
    public List<MarkerBatch> firstMarkers(Set<Long> producerIds, long offset, long limitOffset)
            throws IOException {
        return new MarkerSearch(producerIds, offset, limitOffset).in(log.segments().list());
    }

    /**
     * Releases the indexes and file descriptors of the closed segments that were not read since the
     * last call.
     */
    public void unloadIdleSegments() {
        for (Segment segment : log.segments().list()) {
            segment.unloadIfIdle();
        }
    }

    /**
     * Verifies the checksums of at most {@code maxBytes} of the next segment on disk. After the
     * last segment, it starts again with the first.
     *
     * @return the number of bytes verified; 0 for an empty log
     */
    public long scrub(int maxBytes) {
        return scrubber.scrub(maxBytes);
    }

    /** Checks all segments now, and reports the bytes of each step to {@code progress}. */
    public void scrubAll(int stepBytes, LongConsumer progress) {
        new LogScrubber(log, reader, flush, lifecycle::persistIndexes)
                .scrubAll(stepBytes, progress);
    }

    /** The files of the key index. */
    public RunSet runs() {
        return log.runs();
    }

    /** Repairs this log, and reads it for the repair of other replicas. */
    public synchronized LogRepair repair() {
        if (repair == null) {
            repair = new LogRepair(log, reader, flush, compactor);
        }
        return repair;
    }

    // ---- data directory

    /** The log's checkpoints, and the steps of its closing or deletion. */
    public LogLifecycle lifecycle() {
        return lifecycle;
    }

    /** How far the log is compacted. */
    public CleanerOffset cleaned() {
        return compactor.cleaned();
    }

    /** Makes everything durable and closes the files; the log cannot be used afterwards. */
    public void closeCleanly() {
        lifecycle.flushForClosing();
        lifecycle.close();
    }

    /** Closes the files without making anything durable. */
    public void close() {
        lifecycle.close();
    }

    public Path directory() {
        return log.directory();
    }

    // ---- private

    /** Runs a truncation, and rebuilds the producer state at the new log end offset. */
    private void runTruncation(String description, LogFlush.Action action) {
        try {
            DescriptorWait.run(() -> {
                log.context().synced().withdraw();
                action.run();
                flush.exclusively(() -> snapshots.endAt(logEndOffset()));
                log.context().synced().finished();
                new ProducerReplay(snapshots, log.context().buffers())
                        .run(log.segments().list(), logStartOffset(), producers)
                        .ifPresent(this::reportCorruption);
            });
        } catch (IOException e) {
            throw log.health().fail(description + " failed", e);
        } finally {
            log.moved();
        }
    }
}

package io.mlog.storage.log;

import io.mlog.model.MlogException;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalRound;
import io.mlog.storage.journal.JournaledLog;
import io.mlog.storage.journal.LogEntries;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.Boundaries;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a log to the journal, and tracks how far the journal has made the log durable beyond the
 * flushed part of its segments.
 *
 * <p>An entry always continues the durable part of the log, so a replay never leaves a gap. The
 * file of the entry's segment is durable, unless it is among a new log's deferred files.
 * Thread-safe.
 */
final class JournalLink implements JournaledLog {
    private final LogState log;
    private final LogFlush flush;
    private final Journal journal;
    private final PartitionName name;
    private final LogEntries entries;
    private final Runnable bufferWriter = this::tryWriteBuffered;

    /** The end of the last durable entry; null if there is none. Written under the monitor. */
    private volatile @Nullable LogPosition journaled;

    private volatile Runnable whenFlushFails = () -> {};
    private volatile boolean deleted;
    private boolean paused; // guarded by this

    /**
     * Incremented when entries are discarded, so that the completion of their rounds is ignored.
     * Guarded by this.
     */
    private int generation;

    /** Whether an entry of this log has ever been added to a round. */
    private volatile boolean used;

    JournalLink(LogState log, LogFlush flush, Journal journal) {
        this.log = log;
        this.flush = flush;
        this.journal = journal;
        this.name = new PartitionName(log.topicPartition(), log.context().topicId());
        this.entries = new LogEntries(name);
    }

    @Override
    public LogEntries entries() {
        return entries;
    }

    /** The end of the part that survives a power loss, in the segments or in the journal. */
    LogPosition durable() {
        // Read journaled first: it is cleared only after the flushed position has passed it.
        LogPosition entries = journaled;
        LogPosition segments = flush.acknowledgeable();
        return entries != null && entries.offset() > segments.offset() ? entries : segments;
    }

    int pendingBytes() {
        LogPosition from = durable();
        Segment active = log.segments().active();
        int end = active.end().position();
        return active.baseOffset() == from.segmentBase() ? end - from.position() : end;
    }

    /**
     * Appends to the active segment without writing to its file. Only the log's writer calls it.
     *
     * @return false if nothing was appended
     */
    boolean appendToBuffer(Segment active, ByteBuffer batches, long nowMs, int indexIntervalBytes)
            throws IOException {
        AppendBuffer buffer = journal.buffer();
        if (active.file().isDue()) {
            active.file().writeBuffered();
        }
        return buffer != null
                && active.appendToBuffer(buffer, bufferWriter, batches, nowMs, indexIntervalBytes);
    }

    /**
     * Caches in the append buffer an append that was written to the file, and that starts at index
     * {@code first} of the batches. A log that does not use the journal copies nothing. Only the
     * log's writer calls it.
     */
    void appended(Segment active, ByteBuffer batches, int first) {
        AppendBuffer buffer = used ? journal.buffer() : null;
        if (buffer != null) {
            int position = active.end().position() - (batches.limit() - first);
            active.file().remember(buffer, batches, first, position);
        }
    }

    /** After a temporary failure, the appends stay buffered. */
    private void tryWriteBuffered() {
        try {
            log.writeBuffered();
        } catch (MlogException failure) {
            if (log.health().offlineReason().isPresent()) {
                whenFlushFails.run();
            }
        }
    }

    /** See {@link PartitionLog#addTo}. */
    synchronized @Nullable Runnable addTo(JournalRound round, Runnable whenFlushFails) {
        LogPosition from = durable();
        Segment active = log.segments().active();
        Boundaries boundaries = active.boundaries();
        BatchBoundary end = active.end();
        if (paused
                || log.health().offlineReason().isPresent()
                || !flush.epochsAreSaved()
                || active.baseOffset() != from.segmentBase()
                || active.hasUnflushedTruncation()) {
            return null;
        }
        int bytes = end.position() - from.position();
        if (bytes == 0) {
            return () -> {};
        }
        this.whenFlushFails = whenFlushFails;

        if (!round.add(
                this, active.file(), from.segmentBase(), from.position(), bytes, from.offset())) {
            return null;
        }
        boundaries.remember(end); // The high watermark will be here, so reads will end here.
        LogPosition to = new LogPosition(from.segmentBase(), end.position(), end.offset());
        used = true;
        if (SegmentWriteback.isDue(active, from.position(), end.position())) {
            journal.wantsWriteback(this);
        }
        int entryGeneration = generation;
        return () -> onEntryDurable(to, entryGeneration);
    }

    /**
     * Whether the log has journal entries, and the durable ones end before {@code offset}. A later
     * entry reaches at least the current log end offset.
     */
    synchronized boolean entriesEndBefore(long offset) {
        LogPosition end = journaled;
        return journal.hasEntries(name) && (end == null || end.offset() < offset);
    }

    private synchronized void onEntryDurable(LogPosition end, int entryGeneration) {
        if (entryGeneration == generation) {
            journaled = end;
        }
    }

    @Override
    public void flushSegments() {
        try {
            if (!deleted) {
                flush.flushForCheckpoint();
            }
        } catch (MlogException failure) {
            whenFlushFails.run();
            throw failure;
        }
    }

    @Override
    public int startWriteback(boolean toEnd) {
        return SegmentWriteback.start(log.segments().active(), toEnd);
    }

    /** Notes that the log's directory is durably deleted, so its entries are no longer needed. */
    void deleted() {
        deleted = true;
    }

    /**
     * Runs a change after which a replay of the log's entries would be wrong: a truncation or the
     * replacement of segments. First flushes the segments and discards the entries. Meanwhile, no
     * other flush runs and no round takes entries from the log.
     *
     * @throws MlogException DISK_FULL: nothing was changed
     */
    void withoutEntries(LogFlush.Action change) throws IOException {
        flush.exclusively(() -> {
            setPaused(true);
            try {
                discardEntries();
                change.run();
            } finally {
                setPaused(false);
            }
        });
    }

    private void discardEntries() throws IOException {
        log.writeBuffered();
        if (journal.hasEntries(name)) {
            flush.flush();
            try {
                journal.discard(name);
            } catch (NoSpaceException e) {
                throw log.disk().exhausted();
            }
        }
        synchronized (this) {
            generation++;
            journaled = null;
        }
    }

    private synchronized void setPaused(boolean value) {
        paused = value;
    }
}

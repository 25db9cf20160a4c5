package io.mlog.storage.log;

import io.mlog.model.TopicPartition;
import io.mlog.storage.file.DiskShare;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.recovery.FirstSegmentMark;
import io.mlog.storage.runs.RunSet;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The shared state of one open log: its directory, its segments, its log start offset, the leader
 * epochs of its batches, and its health. Only the log's writer changes the log start offset and the
 * epochs. Any thread may read the state.
 */
final class LogState {
    private final LogContext context;
    private final LogHealth health;
    private final LogSegments segments;
    private final DroppedSegments dropped;
    private final KeptSegments kept;
    private final SegmentSearch search;
    private final FirstSegmentMark mark;
    private final RunSet runs;
    private volatile LeaderEpochs epochs;
    private volatile long startOffset;
    private volatile Supplier<OptionalLong> correctedClockMs = OptionalLong::empty;

    LogState(
            LogContext context,
            List<Segment> segments,
            LeaderEpochs epochs,
            long startOffset,
            FirstSegmentMark mark,
            boolean hasRuns) {
        this.context = context;
        this.health = new LogHealth(context.topicPartition(), context.unsound());
        this.segments = new LogSegments(segments);
        this.mark = mark;
        Runnable moveMark = () -> mark.move(this::firstBaseOffset);
        this.dropped = new DroppedSegments(context, moveMark);
        this.kept = new KeptSegments(context, startOffset, moveMark);
        this.search = new SegmentSearch(context.buffers());
        this.runs = new RunSet(context, segments.getLast().end().offset(), hasRuns);
        this.epochs = epochs;
        this.startOffset = startOffset;
    }

    LogContext context() {
        return context;
    }

    FileStore store() {
        return context.store();
    }

    Path directory() {
        return context.directory();
    }

    /** The disk space that the log may use. */
    DiskShare disk() {
        return context.disk();
    }

    TopicPartition topicPartition() {
        return context.topicPartition();
    }

    LogHealth health() {
        return health;
    }

    LogSegments segments() {
        return segments;
    }

    /**
     * Whether the segment is still in the log, and was not truncated during a read. Only then may
     * the reader treat invalid data as corruption on disk.
     *
     * @param truncationCount the segment's number of truncations before the read
     */
    boolean isUnchanged(Segment segment, int truncationCount) {
        Segment[] list = segments.list();
        int at = LogSegments.floor(list, segment.baseOffset());
        return at >= 0 && list[at] == segment && segment.truncationCount() == truncationCount;
    }

    /** See {@link PartitionLog#redateBy}. */
    void redateBy(Supplier<OptionalLong> clock) {
        correctedClockMs = clock;
    }

    /**
     * Must be called after each change of a segment's file. Corrects the file's modification time
     * if the system clock may be slow.
     */
    void written(Segment segment) {
        OptionalLong correctedMs = correctedClockMs.get();
        if (correctedMs.isPresent()) {
            segment.redate(correctedMs.getAsLong());
        }
    }

    /**
     * Writes the appends that are only in memory. Only the active segment can have any.
     *
     * @throws io.mlog.model.MlogException DISK_FULL, STORAGE_ERROR
     */
    void writeBuffered() {
        Segment active = segments.active();
        if (!active.file().hasUnwritten()) {
            return;
        }
        try {
            active.file().writeBuffered();
            written(active);
        } catch (NoSpaceException e) {
            throw disk().exhausted();
        } catch (NoDescriptorException e) {
            throw e.retriable();
        } catch (IOException e) {
            active.file().abandon();
            throw health.fail("a write failed", e);
        }
    }

    /** The segments that were removed from the log, and are waiting for their readers to finish. */
    DroppedSegments dropped() {
        return dropped;
    }

    KeptSegments kept() {
        return kept;
    }

    RunSet runs() {
        return runs;
    }

    SegmentSearch search() {
        return search;
    }

    /**
     * Creates or updates the {@link FirstSegmentMark}. A log with one segment needs no mark,
     * because the recovery point contains that segment's end. Blocks.
     */
    void markFirstSegment() {
        if (segments.list().length > 1) {
            mark.create(this::firstBaseOffset);
        }
        mark.move(this::firstBaseOffset);
    }

    private long firstBaseOffset() {
        return segments.list()[0].baseOffset();
    }

    LeaderEpochs epochs() {
        return epochs;
    }

    /** The first readable offset. */
    long startOffset() {
        return startOffset;
    }

    /** The offset that the next record will get. */
    long endOffset() {
        return segments.active().end().offset();
    }

    void epochs(LeaderEpochs next) {
        epochs = next;
    }

    /** Makes records below {@code offset} unreadable. */
    void startAt(long offset) {
        kept.startMoves(offset, epochs);
        startOffset = offset;
        epochs = epochs.startingAt(offset);
        moved();
    }

    /** Drops the epochs of records at and above {@code offset}. */
    void endAt(long offset) {
        epochs = epochs.endingAt(offset);
    }

    /** Empties the log; the next record will have {@code offset}. */
    void restartAt(long offset) {
        kept.restartAt(offset);
        startOffset = offset;
        epochs = LeaderEpochs.EMPTY;
    }

    /**
     * Must be called after the log start offset or the log end offset has changed. Otherwise
     * checkpoints may skip this log.
     */
    void moved() {
        context.moved().run();
    }
}

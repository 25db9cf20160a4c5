package io.mlog.storage.log;

import io.mlog.model.TopicPartition;
import io.mlog.storage.file.DiskShare;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.recovery.FirstSegmentMark;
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
 * The shared state of one open log: its directory, segments, start offset, the leader epochs of its
 * batches, and whether it can be used. The log's writer changes start and epochs; any thread reads.
 */
final class LogState {
    private final LogContext context;
    private final LogHealth health;
    private final LogSegments segments;
    private final DroppedSegments dropped;
    private final HeldSegments held;
    private final SegmentSearch search;
    private final FirstSegmentMark mark;
    private volatile LeaderEpochs epochs;
    private volatile long startOffset;
    private volatile Supplier<OptionalLong> laterMs = OptionalLong::empty;

    LogState(
            LogContext context,
            List<Segment> segments,
            LeaderEpochs epochs,
            long startOffset,
            FirstSegmentMark mark) {
        this.context = context;
        this.health = new LogHealth(context.topicPartition(), context.unsound());
        this.segments = new LogSegments(segments);
        this.mark = mark;
        Runnable moveMark = () -> mark.move(this::firstBase);
        this.dropped = new DroppedSegments(context, moveMark);
        this.held = new HeldSegments(context, startOffset, moveMark);
        this.search = new SegmentSearch(context.buffers());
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
     * Whether a reader can blame the disk for what it has found. It cannot if the segment was
     * truncated or has left the log during the read.
     *
     * @param cuts the segment's number of truncations before the read
     */
    boolean isUnchanged(Segment segment, int cuts) {
        Segment[] list = segments.list();
        int at = LogSegments.floor(list, segment.baseOffset());
        return at >= 0 && list[at] == segment && segment.cuts() == cuts;
    }

    /** See {@link PartitionLog#redateBy}. */
    void redateBy(Supplier<OptionalLong> clock) {
        laterMs = clock;
    }

    /** Called after each change of a segment's file, which the system clock dates. */
    void written(Segment segment) {
        OptionalLong later = laterMs.get();
        if (later.isPresent()) {
            segment.redate(later.getAsLong());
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

    /** Segments that left the log and wait for their readers. */
    DroppedSegments dropped() {
        return dropped;
    }

    HeldSegments held() {
        return held;
    }

    SegmentSearch search() {
        return search;
    }

    /** A log with one segment needs no mark, because the recovery point has its end. Blocks. */
    void markFirstSegment() {
        if (segments.list().length > 1) {
            mark.create(this::firstBase);
        }
        mark.move(this::firstBase);
    }

    private long firstBase() {
        return segments.list()[0].baseOffset();
    }

    LeaderEpochs epochs() {
        return epochs;
    }

    /** First offset still readable. */
    long startOffset() {
        return startOffset;
    }

    /** Offset the next record will get. */
    long endOffset() {
        return segments.active().end().offset();
    }

    void epochs(LeaderEpochs next) {
        epochs = next;
    }

    /** Makes records below {@code offset} unreadable. */
    void startAt(long offset) {
        held.startMoves(offset, epochs);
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
        held.restartAt(offset);
        startOffset = offset;
        epochs = LeaderEpochs.EMPTY;
    }

    /** To be called after start or end have changed, or no checkpoint may follow. */
    void moved() {
        context.moved().run();
    }
}

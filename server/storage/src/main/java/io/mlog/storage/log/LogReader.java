package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.Boundaries;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.FoundBatch;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import io.mlog.storage.segment.SegmentSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a log concurrently with its writer, on any thread and without a lock. A read uses a
 * snapshot of the segment list, and retains the segment that it reads. If that segment was dropped
 * in the meantime, the read takes a new snapshot.
 *
 * <p>A reader {@link #within} a budget never blocks, and leaves every failure of the disk to a
 * reader that may block. {@link PartitionLog} documents the public methods.
 */
public final class LogReader {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogReader.class);
    private final LogState log;
    private final SegmentSearch search;
    private final boolean mayBlock;

    LogReader(LogState log) {
        this(log, log.search(), true);
    }

    private LogReader(LogState log, SegmentSearch search, boolean mayBlock) {
        this.log = log;
        this.search = search;
        this.mayBlock = mayBlock;
    }

    /** A reader that throws {@link HandOffException} instead of blocking; null selects this one. */
    LogReader within(@Nullable LoopBudget budget) {
        return budget == null ? this : new LogReader(log, search.within(budget), false);
    }

    public RecordsSlice read(long offset, int maxBytes, long limitOffset, boolean atLeastOneBatch) {
        return inSegment(
                offset,
                limitOffset,
                (segment, truncationCount) ->
                        slice(
                                segment,
                                truncationCount,
                                offset,
                                maxBytes,
                                limitOffset,
                                atLeastOneBatch));
    }

    /**
     * Verifies the batch that contains {@code offset}, and passes it to {@code reader}. The buffer
     * is valid only during that call, which is repeated after a truncation.
     *
     * @param room counts the memory of a large batch; the caller releases it
     * @return empty if the offset is at the log end offset, or at or beyond {@code limitOffset}
     * @throws MlogException as {@link PartitionLog#read}
     */
    public <T> Optional<T> readBatch(
            long offset, long limitOffset, Room room, Function<ByteBuffer, T> reader) {
        AtomicReference<@Nullable T> result = new AtomicReference<>();
        var _ =
                inSegment(
                        offset,
                        limitOffset,
                        (segment, truncationCount) -> {
                            BatchBoundary from = boundary(segment, offset);
                            BatchBoundary end = segment.end();
                            if (from.position() < end.position()) {
                                BatchBoundary to = search.afterFirst(segment, from, end);
                                T read =
                                        search.readBatch(
                                                segment, log.epochs(), from, to, room, reader);
                                result.set(
                                        segment.truncationCount() == truncationCount ? read : null);
                            }
                            return null;
                        });
        return Optional.ofNullable(result.get());
    }

    /** A read of a retained segment. A returned slice takes over the reference. */
    private interface SegmentRead {
        @Nullable RecordsSlice run(Segment segment, int truncationCount)
                throws IOException, CorruptBatchException;
    }

    private RecordsSlice inSegment(long offset, long limitOffset, SegmentRead read) {
        while (true) {
            log.health().check();
            Segment[] list = log.segments().list();
            checkRange(offset, list);
            if (offset >= Math.min(limitOffset, logEnd(list))) {
                return RecordsSlice.EMPTY;
            }
            int i = LogSegments.floor(list, offset);
            if (i < 0) {
                throw log.health().damaged(missing(list[0], offset));
            }
            Segment segment = list[i];
            if (!segment.retain()) {
                continue;
            }
            RecordsSlice slice = null;
            int truncationCount = segment.truncationCount();
            try {
                checkNoHole(list, i, offset);
                slice = read.run(segment, truncationCount);
                if (segment.truncationCount() == truncationCount) {
                    return slice == null ? RecordsSlice.EMPTY : slice;
                }
                // The boundaries are from before a truncation, so the read is repeated.
                slice = null;
            } catch (CorruptBatchException e) {
                requireMayBlock("a batch is corrupt");
                if (log.isUnchanged(segment, truncationCount)) {
                    segment.clearVerified();
                    throw log.health().damaged(e.damage());
                }
            } catch (IOException e) {
                throw unreadable(segment, e);
            } finally {
                if (slice == null) {
                    segment.release();
                }
            }
        }
    }

    /** See {@link PartitionLog#canReadWithoutBlocking}. */
    boolean canReadWithoutBlocking(long offset, int maxBytes) {
        Segment[] list = log.segments().list();
        int i = LogSegments.floor(list, offset);
        if (i < 0 || offset >= list[i].end().offset()) {
            return true; // There is nothing to read, which is known without I/O.
        }
        Segment segment = list[i];
        if (!segment.retain()) {
            return false;
        }
        try {
            return segment.canReadWithoutBlocking(offset, maxBytes);
        } catch (IOException e) {
            return false; // The read itself reports the error.
        } finally {
            segment.release();
        }
    }

    private @Nullable RecordsSlice slice(
            Segment segment,
            int truncationCount,
            long offset,
            int maxBytes,
            long limitOffset,
            boolean atLeastOneBatch)
            throws IOException, CorruptBatchException {
        Boundaries boundaries = segment.boundaries();
        BatchBoundary end = segment.end();
        BatchBoundary from = search.locate(segment, offset, boundaries, end);
        BatchBoundary limit =
                limitOffset >= end.offset()
                        ? end
                        : search.locate(segment, limitOffset, boundaries, end);
        if (limit.position() <= from.position()) {
            // The limit is inside this batch, unless its last offset is corrupt.
            verifiedEnd(segment, truncationCount, from, search.afterFirst(segment, from, end));
            return null;
        }
        BatchBoundary to = limit;
        if (limit.position() - from.position() > maxBytes) {
            to = search.lastBoundaryWithin(segment, from, limit, maxBytes);
            if (to.position() == from.position()) {
                if (!atLeastOneBatch) {
                    return null;
                }
                to = search.afterFirst(segment, from, limit);
            }
        }
        to = verifiedEnd(segment, truncationCount, from, to);
        boundaries.remember(to);
        return new SegmentSlice(segment, from, to);
    }

    /** Verifies the range if necessary, and returns the end of the part that may be served. */
    private BatchBoundary verifiedEnd(
            Segment segment, int truncationCount, BatchBoundary from, BatchBoundary to)
            throws IOException, CorruptBatchException {
        // Under a budget, verified bytes are read again, which proves that they are cached.
        if (mayBlock && !segment.needsCheck(from.position(), to.position())) {
            return to;
        }
        SegmentSearch.Verified verified = search.verify(segment, log.epochs(), from, to, _ -> {});
        Damage corruption = verified.corruption();
        if (corruption != null) {
            requireMayBlock("a batch is corrupt");
        }
        segment.checked(from.position(), verified.end().position());
        if (corruption != null && log.isUnchanged(segment, truncationCount)) {
            log.health().damaged(corruption);
        }
        return verified.end();
    }

    public Optional<FoundBatch> offsetForTimestamp(
            long timestampMs, long fromOffset, long limitOffset) {
        log.health().check();
        long from = Math.max(fromOffset, log.startOffset());
        Segment[] list = log.segments().list();
        for (int i = 0; i < list.length && list[i].baseOffset() < limitOffset; i++) {
            Segment segment = list[i];
            boolean below = segment.end().offset() <= from;
            if (below || confirmedMaxTimestamp(segment) < timestampMs || !segment.retain()) {
                continue;
            }
            FoundBatch found =
                    searchAndRelease(
                            segment,
                            () ->
                                    search.findByTimestamp(
                                            segment,
                                            timestampMs,
                                            from,
                                            boundary(segment, limitOffset)));
            if (found != null) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    public Optional<FoundBatch> maxTimestampOffset(long fromOffset, long limitOffset) {
        log.health().check();
        long from = Math.max(fromOffset, log.startOffset());
        Segment[] list = log.segments().list();
        long largest = Long.MIN_VALUE;
        for (int i = 0; i < list.length && list[i].baseOffset() < limitOffset; i++) {
            if (list[i].end().offset() > from) {
                largest = Math.max(largest, maxTimestamp(list[i], from, limitOffset));
            }
        }
        return largest == Long.MIN_VALUE
                ? Optional.empty()
                : offsetForTimestamp(largest, from, limitOffset);
    }

    private long confirmedMaxTimestamp(Segment segment) {
        if (segment.isTimestampUnconfirmed() && segment.retain()) {
            searchAndRelease(
                    segment,
                    () -> {
                        requireMayBlock("the segment's maximum timestamp is not confirmed");
                        segment.confirmMaxTimestamp(search);
                        return segment;
                    });
        }
        return segment.maxTimestamp();
    }

    private long maxTimestamp(Segment segment, long fromOffset, long limitOffset) {
        boolean fromStart = segment.baseOffset() >= fromOffset;
        if (fromStart && segment.end().offset() <= limitOffset) {
            return confirmedMaxTimestamp(segment);
        }
        if (!segment.retain()) {
            return Long.MIN_VALUE;
        }
        Long largest =
                searchAndRelease(
                        segment,
                        () -> {
                            BatchBoundary limit = boundary(segment, limitOffset);
                            return fromStart
                                    ? search.maxTimestamp(segment, limit)
                                    : search.maxTimestamp(
                                            segment, boundary(segment, fromOffset), limit);
                        });
        return largest == null ? Long.MIN_VALUE : largest;
    }

    private interface Search<T extends @Nullable Object> {
        T run() throws IOException, CorruptBatchException;
    }

    /** Searches a segment that the caller has retained, and releases it. */
    private <T extends @Nullable Object> T searchAndRelease(Segment segment, Search<T> steps) {
        try {
            return steps.run();
        } catch (CorruptBatchException e) {
            requireMayBlock("a batch is corrupt");
            throw log.health().damaged(e.damage());
        } catch (IOException e) {
            throw unreadable(segment, e);
        } finally {
            segment.release();
        }
    }

    /**
     * The start of the batch that contains {@code offset}, or the segment's end if that is lower.
     */
    private BatchBoundary boundary(Segment segment, long offset)
            throws IOException, CorruptBatchException {
        Boundaries boundaries = segment.boundaries();
        BatchBoundary end = segment.end();
        return offset >= end.offset() ? end : search.locate(segment, offset, boundaries, end);
    }

    private void requireMayBlock(String reason) {
        if (!mayBlock) {
            throw new HandOffException(reason);
        }
    }

    private void checkRange(long offset, Segment[] list) {
        long start = log.startOffset();
        long end = logEnd(list);
        if (offset < start || offset > end) {
            throw new MlogException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "offset "
                            + offset
                            + " of "
                            + log.topicPartition()
                            + " is out of range: the log start offset is "
                            + start
                            + " and the log end offset is "
                            + end);
        }
    }

    private void checkNoHole(Segment[] list, int i, long offset) throws CorruptBatchException {
        BatchBoundary end = list[i].end();
        if (i < list.length - 1 && offset >= end.offset()) {
            throw new CorruptBatchException(
                    new Damage(
                            list[i].path().toString(),
                            end.position(),
                            end.offset(),
                            "batches up to offset " + list[i + 1].baseOffset(),
                            "none"));
        }
    }

    private static Damage missing(Segment first, long offset) {
        return new Damage(
                first.path().toString(), 0, offset, "an earlier segment", "no earlier segment");
    }

    private static long logEnd(Segment[] list) {
        return list[list.length - 1].end().offset();
    }

    /**
     * An I/O error counts as corruption, so that a leader resigns. Clients get a retriable error.
     */
    MlogException unreadable(Segment segment, IOException e) {
        requireMayBlock("the segment cannot be read");
        if (e instanceof NoDescriptorException shortage) {
            return shortage.retriable();
        }
        if (e instanceof ClosedChannelException
                || !log.isUnchanged(segment, segment.truncationCount())
                || log.health().offlineReason().isPresent()) {
            LOGGER.warn("cannot read {}: {}", segment.path(), e.toString());
        } else {
            segment.clearVerified();
            var _ =
                    log.health()
                            .damaged(
                                    new Damage(
                                            segment.path().toString(),
                                            0,
                                            segment.baseOffset(),
                                            "a readable file",
                                            "an I/O error (" + e.getMessage() + ")"));
        }
        return new MlogException(
                ErrorCode.STORAGE_ERROR,
                "cannot read "
                        + segment.path()
                        + " of "
                        + log.topicPartition()
                        + ": "
                        + e.getMessage());
    }
}

package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.RecordsSlice;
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
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a log concurrently with its writer, on any thread and without a lock. A read uses a
 * snapshot of the segment list, and retains the segment that it reads. If that segment was dropped
 * in the meantime, the read takes a new snapshot.
 */
final class LogReader {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogReader.class);
    private final LogState log;

    LogReader(LogState log) {
        this.log = log;
    }

    RecordsSlice read(long offset, int maxBytes, long limitOffset, boolean atLeastOneBatch) {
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
                slice =
                        slice(
                                segment,
                                truncationCount,
                                offset,
                                maxBytes,
                                limitOffset,
                                atLeastOneBatch);
                if (segment.truncationCount() == truncationCount) {
                    return slice == null ? RecordsSlice.EMPTY : slice;
                }
                // The boundaries are from before a truncation, so the read is repeated.
                slice = null;
            } catch (CorruptBatchException e) {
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
        BatchBoundary from = log.search().locate(segment, offset, boundaries, end);
        BatchBoundary limit =
                limitOffset >= end.offset()
                        ? end
                        : log.search().locate(segment, limitOffset, boundaries, end);
        if (limit.position() <= from.position()) {
            // The limit is inside this batch, unless its last offset is corrupt.
            verifiedEnd(
                    segment, truncationCount, from, log.search().afterFirst(segment, from, end));
            return null;
        }
        BatchBoundary to = limit;
        if (limit.position() - from.position() > maxBytes) {
            to = log.search().lastBoundaryWithin(segment, from, limit, maxBytes);
            if (to.position() == from.position()) {
                if (!atLeastOneBatch) {
                    return null;
                }
                to = log.search().afterFirst(segment, from, limit);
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
        if (!segment.needsCheck(from.position(), to.position())) {
            return to;
        }
        SegmentSearch.Verified verified =
                log.search().verify(segment, log.epochs(), from, to, _ -> {});
        segment.checked(from.position(), verified.end().position());
        Damage corruption = verified.corruption();
        if (corruption != null && log.isUnchanged(segment, truncationCount)) {
            log.health().damaged(corruption);
        }
        return verified.end();
    }

    Optional<FoundBatch> offsetForTimestamp(long timestampMs, long fromOffset, long limitOffset) {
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
                                    log.search()
                                            .findByTimestamp(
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

    Optional<FoundBatch> maxTimestampOffset(long fromOffset, long limitOffset) {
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
                        segment.confirmMaxTimestamp(log.search());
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
                                    ? log.search().maxTimestamp(segment, limit)
                                    : log.search()
                                            .maxTimestamp(
                                                    segment, boundary(segment, fromOffset), limit);
                        });
        return largest == null ? Long.MIN_VALUE : largest;
    }

    private interface Search<T extends @Nullable Object> {
        T run() throws IOException, CorruptBatchException;
    }

    /** Searches a segment that the caller has retained, and releases it. */
    private <T extends @Nullable Object> T searchAndRelease(Segment segment, Search<T> search) {
        try {
            return search.run();
        } catch (CorruptBatchException e) {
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
        return offset >= end.offset() ? end : log.search().locate(segment, offset, boundaries, end);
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

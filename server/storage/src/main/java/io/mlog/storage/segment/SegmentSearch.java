package io.mlog.storage.segment;

import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.records.Room;
import io.mlog.storage.file.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds batch boundaries in segments. A search first tries the recently used boundaries. It then
 * looks up the index, and scans the batch headers after the index entry. A scan that contradicts
 * the index starts again at the beginning of the segment. If that scan succeeds, the index was
 * wrong and is rebuilt.
 *
 * <p>Any thread may call it. The caller must have retained the segment. A search {@link #within} a
 * budget belongs to the budget's thread.
 */
public final class SegmentSearch {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentSearch.class);
    private final ScanBuffers buffers;
    private final @Nullable LoopBudget budget;

    public SegmentSearch(ScanBuffers buffers) {
        this(buffers, null);
    }

    private SegmentSearch(ScanBuffers buffers, @Nullable LoopBudget budget) {
        this.buffers = buffers;
        this.budget = budget;
    }

    /**
     * A search that reads only cached bytes, and neither loads nor rebuilds an index. It throws
     * {@link HandOffException} instead.
     */
    public SegmentSearch within(LoopBudget loopBudget) {
        return new SegmentSearch(buffers, loopBudget);
    }

    /** An operation on a scan that begins at a batch boundary. */
    private interface Steps<T> {
        T take(BatchWalk walk) throws IOException, CorruptBatchException;
    }

    /**
     * The start of the batch that contains {@code offset}, which must not exceed the offset of
     * {@code end}.
     */
    public BatchBoundary locate(
            Segment segment, long offset, Boundaries boundaries, BatchBoundary end)
            throws IOException, CorruptBatchException {
        if (offset == end.offset()) {
            return end;
        }
        BatchBoundary cached = offset < segment.baseOffset() ? null : boundaries.at(offset);
        if (cached != null && cached.position() <= end.position()) {
            return cached;
        }
        BatchBoundary first = segment.first();
        BatchBoundary from = offset == first.offset() ? first : index(segment).floor(offset, first);
        return walkFrom(segment, from, first, end, walk -> find(segment, walk, offset));
    }

    private static BatchBoundary find(Segment segment, BatchWalk walk, long offset)
            throws IOException, CorruptBatchException {
        while (walk.next()) {
            if (walk.nextOffset() > offset) {
                return new BatchBoundary(walk.baseOffset(), walk.position());
            }
        }
        throw new CorruptBatchException(
                new Damage(
                        segment.path().toString(),
                        walk.position(),
                        offset,
                        "batches up to the next segment",
                        "the end of the file at offset " + walk.nextOffset()));
    }

    /**
     * The last boundary that is at most {@code maxBytes} after {@code from}, and not after {@code
     * upperBound}. If an earlier batch is corrupt, the result may be the start of that batch.
     */
    public BatchBoundary lastBoundaryWithin(
            Segment segment, BatchBoundary from, BatchBoundary upperBound, int maxBytes)
            throws IOException, CorruptBatchException {
        long limit = (long) from.position() + maxBytes;
        BatchBoundary near = index(segment).floorByPosition(limit, from);
        BatchBoundary start = near.position() > from.position() ? near : from;
        ByteBuffer window = buffers.take();
        try {
            return lastWithin(open(segment, start, upperBound, window), limit, start);
        } catch (CorruptBatchException e) {
            return lastValid(open(segment, from, upperBound, window), limit, from);
        } finally {
            buffers.giveBack(window);
        }
    }

    private static BatchBoundary lastWithin(BatchWalk walk, long limit, BatchBoundary start)
            throws IOException, CorruptBatchException {
        BatchBoundary last = start;
        while (walk.next() && walk.endPosition() <= limit) {
            last = walk.after();
        }
        return last;
    }

    private static BatchBoundary lastValid(BatchWalk walk, long limit, BatchBoundary start)
            throws IOException, CorruptBatchException {
        BatchBoundary last = start;
        try {
            while (walk.next() && walk.endPosition() <= limit) {
                last = walk.after();
            }
        } catch (CorruptBatchException e) {
            if (last.equals(start)) {
                throw e;
            }
        }
        return last;
    }

    /** The boundary after the batch at {@code from}. */
    public BatchBoundary afterFirst(Segment segment, BatchBoundary from, BatchBoundary upperBound)
            throws IOException, CorruptBatchException {
        return walkFrom(
                segment,
                from,
                from,
                upperBound,
                walk -> {
                    walk.next();
                    return walk.after();
                });
    }

    /**
     * The first batch that has a timestamp at or after {@code timestampMs}, and whose last offset
     * is at or after {@code fromOffset}.
     */
    public @Nullable FoundBatch findByTimestamp(
            Segment segment, long timestampMs, long fromOffset, BatchBoundary upperBound)
            throws IOException, CorruptBatchException {
        BatchBoundary first = segment.first();
        BatchBoundary from = index(segment).floorByTimestamp(timestampMs, first);
        AtomicReference<@Nullable FoundBatch> found = new AtomicReference<>();
        walkFrom(
                segment,
                from.position() > upperBound.position() ? first : from,
                first,
                upperBound,
                walk -> {
                    found.set(null);
                    while (found.get() == null && walk.next()) {
                        if (walk.maxTimestamp() >= timestampMs && walk.nextOffset() > fromOffset) {
                            found.set(batch(walk));
                        }
                    }
                    return walk.after();
                });
        return found.get();
    }

    private static FoundBatch batch(BatchWalk walk) {
        return new FoundBatch(
                walk.baseOffset(), walk.nextOffset() - 1, walk.maxTimestamp(), walk.leaderEpoch());
    }

    /**
     * The maximum timestamp before {@code upperBound}, or {@link Long#MIN_VALUE} if there is no
     * batch.
     */
    public long maxTimestamp(Segment segment, BatchBoundary upperBound)
            throws IOException, CorruptBatchException {
        SegmentIndex index = index(segment);
        long before = index.timestampBefore(upperBound.position());
        BatchBoundary near = index.floorByPosition(upperBound.position(), segment.first());
        return walkFrom(
                segment,
                near,
                segment.first(),
                upperBound,
                walk -> {
                    long largest = walk.position() == near.position() ? before : Long.MIN_VALUE;
                    while (walk.next()) {
                        largest = Math.max(largest, walk.maxTimestamp());
                    }
                    return largest;
                });
    }

    /** As {@link #maxTimestamp(Segment, BatchBoundary)}, but starts at {@code from}. */
    public long maxTimestamp(Segment segment, BatchBoundary from, BatchBoundary upperBound)
            throws IOException, CorruptBatchException {
        return walkFrom(
                segment,
                from,
                from,
                upperBound,
                walk -> {
                    long largest = Long.MIN_VALUE;
                    while (walk.next()) {
                        largest = Math.max(largest, walk.maxTimestamp());
                    }
                    return largest;
                });
    }

    /**
     * Verifies the checksums and leader epochs of the batches between two boundaries.
     *
     * @return the end of the valid batches: {@code to}, or an earlier boundary if a batch after the
     *     first is corrupt
     * @throws CorruptBatchException if the first batch is corrupt
     */
    public Verified verify(
            Segment segment,
            LeaderEpochs epochs,
            BatchBoundary from,
            BatchBoundary to,
            SegmentLoad.Listener listener)
            throws IOException, CorruptBatchException {
        ByteBuffer window = buffers.take(to.position() - from.position());
        BatchBoundary validEnd = from;
        try {
            BatchWalk walk =
                    new BatchWalk(
                            source(segment), false, segment.path(), from, to.position(), window);
            while (walk.next()) {
                walk.checkCrc();
                checkEpoch(segment, epochs, walk);
                listener.checked(walk);
                validEnd = walk.after();
            }
            return new Verified(validEnd, null);
        } catch (CorruptBatchException e) {
            if (validEnd.equals(from)) {
                throw e;
            }
            return new Verified(validEnd, e.damage());
        } finally {
            buffers.giveBack(window);
        }
    }

    /**
     * Reads the batch between two adjacent boundaries at once, verifies it, and passes it to {@code
     * reader}. The buffer is valid only during that call.
     */
    public <T> T readBatch(
            Segment segment,
            LeaderEpochs epochs,
            BatchBoundary from,
            BatchBoundary to,
            Room room,
            Function<ByteBuffer, T> reader)
            throws IOException, CorruptBatchException {
        ByteBuffer window = buffers.takeWhole(to.position() - from.position(), room);
        try {
            BatchWalk walk =
                    new BatchWalk(
                            source(segment), false, segment.path(), from, to.position(), window);
            walk.next();
            walk.checkCrc();
            checkEpoch(segment, epochs, walk);
            return reader.apply(window);
        } finally {
            buffers.giveBack(window);
        }
    }

    /**
     * The result of a verification.
     *
     * @param end the boundary after the last valid batch
     * @param corruption the corruption after that batch; null if the whole range is valid
     */
    public record Verified(BatchBoundary end, @Nullable Damage corruption) {}

    /**
     * The checksum does not cover the leader epoch, so the epoch is compared with the log's leader
     * epoch checkpoint.
     */
    private static void checkEpoch(Segment segment, LeaderEpochs epochs, BatchWalk walk)
            throws CorruptBatchException {
        int expected = epochs.epochAt(walk.baseOffset());
        if (expected >= 0 && walk.leaderEpoch() != expected) {
            throw new CorruptBatchException(
                    new Damage(
                            segment.path().toString(),
                            walk.position(),
                            walk.baseOffset(),
                            "leader epoch " + expected,
                            String.valueOf(walk.leaderEpoch())));
        }
    }

    private <T> T walkFrom(
            Segment segment,
            BatchBoundary from,
            BatchBoundary fallback,
            BatchBoundary upperBound,
            Steps<T> steps)
            throws IOException, CorruptBatchException {
        ByteBuffer window = buffers.take();
        try {
            try {
                return steps.take(open(segment, from, upperBound, window));
            } catch (CorruptBatchException e) {
                if (from.equals(fallback) || budget != null) {
                    throw e;
                }
            }
            T result = steps.take(open(segment, fallback, upperBound, window));
            LOGGER.warn("the index of {} has a wrong entry and is being rebuilt", segment.path());
            segment.rebuildIndex();
            return result;
        } finally {
            buffers.giveBack(window);
        }
    }

    private BatchWalk open(
            Segment segment, BatchBoundary from, BatchBoundary upperBound, ByteBuffer window) {
        return new BatchWalk(
                source(segment), true, segment.path(), from, upperBound.position(), window);
    }

    private BatchWalk.Source source(Segment segment) {
        LoopBudget limit = budget;
        if (limit == null) {
            return segment.file()::read;
        }
        return (target, position) -> {
            int bytes = target.remaining();
            // The minimum accounts for the system call.
            limit.spend(Math.max(bytes, BatchWalk.HEADERS_READ_BYTES));
            if (!segment.file().readCached(target, position)) {
                throw new HandOffException("the batches are not in the page cache");
            }
            return bytes;
        };
    }

    private SegmentIndex index(Segment segment) throws IOException {
        SegmentIndex index = budget == null ? segment.index() : segment.loadedIndex();
        if (index == null) {
            throw new HandOffException("the index is not loaded");
        }
        return index;
    }
}

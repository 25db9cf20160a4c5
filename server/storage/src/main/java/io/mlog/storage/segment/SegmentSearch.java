package io.mlog.storage.segment;

import io.mlog.storage.file.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds boundaries in segments: by recent boundaries, then by the index and a walk of the headers
 * after its entry. A walk that contradicts the index begins again at the segment's start; when that
 * succeeds the index was wrong and is rebuilt.
 *
 * <p>Any thread; the caller holds the segment.
 */
public final class SegmentSearch {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentSearch.class);
    private final ScanBuffers buffers;

    public SegmentSearch(ScanBuffers buffers) {
        this.buffers = buffers;
    }

    /** The use of a walk that begins at a boundary. */
    private interface Steps<T> {
        T take(BatchWalk walk) throws IOException, CorruptBatchException;
    }

    /** Start of the batch that holds {@code offset}, which is at most that of {@code end}. */
    public BatchBoundary locate(Segment segment, long offset, Boundaries known, BatchBoundary end)
            throws IOException, CorruptBatchException {
        if (offset == end.offset()) {
            return end;
        }
        BatchBoundary met = offset < segment.baseOffset() ? null : known.at(offset);
        if (met != null && met.position() <= end.position()) {
            return met;
        }
        BatchBoundary first = segment.first();
        BatchBoundary from =
                offset == first.offset() ? first : segment.index().floor(offset, first);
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
     * The last boundary at most {@code maxBytes} behind {@code from}, at most {@code top}; earlier
     * when a batch before it is damaged.
     */
    public BatchBoundary cut(Segment segment, BatchBoundary from, BatchBoundary top, int maxBytes)
            throws IOException, CorruptBatchException {
        long limit = (long) from.position() + maxBytes;
        BatchBoundary near = segment.index().floorByPosition(limit, from);
        BatchBoundary start = near.position() > from.position() ? near : from;
        ByteBuffer window = buffers.take();
        try {
            return lastWithin(open(segment, start, top, window), limit, start);
        } catch (CorruptBatchException e) {
            return lastGood(open(segment, from, top, window), limit, from);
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

    private static BatchBoundary lastGood(BatchWalk walk, long limit, BatchBoundary start)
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
    public BatchBoundary afterFirst(Segment segment, BatchBoundary from, BatchBoundary top)
            throws IOException, CorruptBatchException {
        return walkFrom(
                segment,
                from,
                from,
                top,
                walk -> {
                    walk.next();
                    return walk.after();
                });
    }

    /**
     * The first batch with a timestamp at or after {@code timestampMs} that ends at or behind
     * {@code fromOffset}.
     */
    public @Nullable FoundBatch firstStamped(
            Segment segment, long timestampMs, long fromOffset, BatchBoundary top)
            throws IOException, CorruptBatchException {
        BatchBoundary first = segment.first();
        BatchBoundary from = segment.index().floorByTimestamp(timestampMs, first);
        AtomicReference<@Nullable FoundBatch> found = new AtomicReference<>();
        walkFrom(
                segment,
                from.position() > top.position() ? first : from,
                first,
                top,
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

    /** Largest timestamp below {@code top}, {@link Long#MIN_VALUE} when there is no batch. */
    public long maxTimestamp(Segment segment, BatchBoundary top)
            throws IOException, CorruptBatchException {
        SegmentIndex index = segment.index();
        long before = index.timestampBefore(top.position());
        BatchBoundary near = index.floorByPosition(top.position(), segment.first());
        return walkFrom(
                segment,
                near,
                segment.first(),
                top,
                walk -> {
                    long largest = walk.position() == near.position() ? before : Long.MIN_VALUE;
                    while (walk.next()) {
                        largest = Math.max(largest, walk.maxTimestamp());
                    }
                    return largest;
                });
    }

    /** As {@link #maxTimestamp(Segment, BatchBoundary)}, from the boundary {@code from} on. */
    public long maxTimestamp(Segment segment, BatchBoundary from, BatchBoundary top)
            throws IOException, CorruptBatchException {
        return walkFrom(
                segment,
                from,
                from,
                top,
                walk -> {
                    long largest = Long.MIN_VALUE;
                    while (walk.next()) {
                        largest = Math.max(largest, walk.maxTimestamp());
                    }
                    return largest;
                });
    }

    /**
     * Checks the checksums and epochs of the batches between two boundaries.
     *
     * @return end of the good batches: {@code to}, or less when a later batch is damaged
     * @throws CorruptBatchException when the first batch is damaged
     */
    public Verified verify(
            Segment segment,
            LeaderEpochs epochs,
            BatchBoundary from,
            BatchBoundary to,
            SegmentLoad.Listener listener)
            throws IOException, CorruptBatchException {
        ByteBuffer window = buffers.take(to.position() - from.position());
        BatchBoundary good = from;
        try {
            BatchWalk walk = open(segment, from, to, window);
            while (walk.next()) {
                walk.checkCrc();
                checkEpoch(segment, epochs, walk);
                listener.checked(walk);
                good = walk.after();
            }
            return new Verified(good, null);
        } catch (CorruptBatchException e) {
            if (good.equals(from)) {
                throw e;
            }
            return new Verified(good, e.damage());
        } finally {
            buffers.giveBack(window);
        }
    }

    /**
     * Outcome of a check.
     *
     * @param end boundary after the last good batch
     * @param damage the damage after it, null when the whole range is good
     */
    public record Verified(BatchBoundary end, @Nullable Damage damage) {}

    /** The checksum does not cover the epoch, so it is compared with the checkpoint. */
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
            BatchBoundary safe,
            BatchBoundary top,
            Steps<T> steps)
            throws IOException, CorruptBatchException {
        ByteBuffer window = buffers.take();
        try {
            try {
                return steps.take(open(segment, from, top, window));
            } catch (CorruptBatchException e) {
                if (from.equals(safe)) {
                    throw e;
                }
            }
            T result = steps.take(open(segment, safe, top, window));
            LOGGER.warn("the index of {} has a wrong entry and is being rebuilt", segment.path());
            segment.rebuildIndex();
            return result;
        } finally {
            buffers.giveBack(window);
        }
    }

    private static BatchWalk open(
            Segment segment, BatchBoundary from, BatchBoundary top, ByteBuffer window) {
        return new BatchWalk(segment.file(), segment.path(), from, top.position(), window);
    }
}

package io.mlog.storage.segment;

import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the batches of one segment say about transactions, up to {@link #end}. Nothing in it comes
 * from another segment, so it can be made anew from its own alone. One thread at a time.
 *
 * <pre>
 * size field
 *    8 end offset
 *    4 end position
 *    4 position of the last batch
 *    8 its leader epoch and checksum   tell whether the segment is still the same
 *    4 number of aborted transactions  each: producer id, first offset, marker's offset
 *    4 number of open transactions     each: producer id, first offset
 *    4 number of first markers         each: producer id, offset of an abort or -1 for a commit
 * </pre>
 *
 * <p>Each number is followed by its entries, whose fields have 8 bytes.
 */
public final class SegmentTransactions {
    /** In place of a marker's offset: it commits. */
    public static final long COMMITTED = -1;

    private static final int FIXED_BYTES = 36;

    /** Those with batches and their marker here, in the order of the markers. */
    private final List<AbortedTransaction> aborted = new ArrayList<>();

    /** First offsets by producer, of those with batches here and no marker so far. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    /** By producer; they end what earlier segments left open. */
    private final Map<Long, Long> firstMarkers = new LinkedHashMap<>();

    private long longestAborted;
    private BatchBoundary end;
    private int lastPosition;
    private long lastIdentity;

    /** No batch before {@code begin} is transactional. */
    public SegmentTransactions(BatchBoundary begin) {
        this.end = begin;
    }

    /** Takes the next batch: its header, or the whole of a marker. */
    public void add(ByteBuffer batch, int at) {
        long offset = BatchHeader.baseOffset(batch, at);
        if (BatchHeader.control(batch, at)) {
            MarkerBatch.read(batch, at).ifPresent(marker -> ended(marker, offset));
        } else if (BatchHeader.transactional(batch, at)) {
            open.putIfAbsent(BatchHeader.producerId(batch, at), offset);
        }
        lastPosition = end.position();
        lastIdentity = identity(batch, at);
        end =
                new BatchBoundary(
                        BatchHeader.lastOffset(batch, at) + 1,
                        lastPosition + BatchHeader.sizeBytes(batch, at));
    }

    private void ended(MarkerBatch marker, long offset) {
        firstMarkers.putIfAbsent(marker.producerId(), marker.commit() ? COMMITTED : offset);
        Long first = open.remove(marker.producerId());
        if (first != null && !marker.commit()) {
            addAborted(new AbortedTransaction(marker.producerId(), first, offset));
        }
    }

    private void addAborted(AbortedTransaction next) {
        aborted.add(next);
        longestAborted = Math.max(longestAborted, next.markerOffset() - next.firstOffset());
    }

    /** Behind the last batch that was taken. */
    public BatchBoundary end() {
        return end;
    }

    int entries() {
        return aborted.size() + open.size() + firstMarkers.size();
    }

    /**
     * The transactions aborted here that begin below {@code to} and end at or above {@code from}.
     */
    public List<AbortedTransaction> aborted(long from, long to) {
        int found =
                Collections.binarySearch(
                        aborted,
                        new AbortedTransaction(0, 0, from),
                        Comparator.comparingLong(AbortedTransaction::markerOffset));
        return aborted.subList(found < 0 ? -found - 1 : found, aborted.size()).stream()
                .takeWhile(each -> each.markerOffset() - longestAborted < to)
                .filter(each -> each.firstOffset() < to)
                .toList();
    }

    /**
     * First offsets by producer, of the transactions that begin below {@code to} and do not end
     * here.
     */
    public Map<Long, Long> open(long to) {
        Map<Long, Long> begun = new LinkedHashMap<>(open);
        begun.values().removeIf(first -> first >= to);
        return begun;
    }

    /**
     * The offset of each producer's first marker here when that aborts, else {@link #COMMITTED}.
     */
    public Map<Long, Long> firstMarkers() {
        return Collections.unmodifiableMap(firstMarkers);
    }

    /** Whether the file still has the last batch that was taken, and so all before it. */
    boolean matches(StoreFile file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        return file.read(header, lastPosition) == BatchHeader.SIZE
                && identity(header, 0) == lastIdentity
                && BatchHeader.lastOffset(header, 0) + 1 == end.offset();
    }

    /** Whether both end with the same batch and yet tell different things. */
    public boolean contradicts(SegmentTransactions other) {
        return end.equals(other.end)
                && lastIdentity == other.lastIdentity
                && !(aborted.equals(other.aborted)
                        && open.equals(other.open)
                        && firstMarkers.equals(other.firstMarkers));
    }

    private static long identity(ByteBuffer header, int at) {
        return ((long) BatchHeader.leaderEpoch(header, at) << Integer.SIZE)
                | BatchHeader.crc(header, at);
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + entries() * 3 * Long.BYTES);
        out.putLong(end.offset()).putInt(end.position()).putInt(lastPosition).putLong(lastIdentity);
        out.putInt(aborted.size());
        aborted.forEach(each ->
                out.putLong(each.producerId())
                        .putLong(each.firstOffset())
                        .putLong(each.markerOffset()));
        for (Map<Long, Long> offsets : List.of(open, firstMarkers)) {
            out.putInt(offsets.size());
            offsets.forEach((producerId, offset) -> out.putLong(producerId).putLong(offset));
        }
        return out.flip();
    }

    /**
     * Reads the body of a file.
     *
     * @throws java.nio.BufferUnderflowException when it is too short
     */
    public static SegmentTransactions decode(ByteBuffer in) {
        SegmentTransactions read =
                new SegmentTransactions(new BatchBoundary(in.getLong(), in.getInt()));
        read.lastPosition = in.getInt();
        read.lastIdentity = in.getLong();
        for (int left = in.getInt(); left > 0; left--) {
            read.addAborted(new AbortedTransaction(in.getLong(), in.getLong(), in.getLong()));
        }
        for (Map<Long, Long> offsets : List.of(read.open, read.firstMarkers)) {
            for (int left = in.getInt(); left > 0; left--) {
                offsets.put(in.getLong(), in.getLong());
            }
        }
        return read;
    }
}

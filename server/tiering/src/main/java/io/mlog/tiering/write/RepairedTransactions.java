package io.mlog.tiering.write;

import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.remote.Footer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The aborted transactions of a repaired data object. The footer lists them. If the footer is lost
 * too, they come from the markers, and a transaction whose marker may be lost counts as aborted.
 * One use, one thread.
 */
final class RepairedTransactions {
    /** Returns the batches from an offset on. They begin later, or are none, if it is lost. */
    interface LaterBatches {
        ByteBuffer read(long offset) throws IOException;
    }

    private record Open(long firstOffset, short epoch) {}

    private final @Nullable Footer footer;
    private final Map<Long, Open> open = new TreeMap<>();
    private final List<AbortedTransaction> aborted = new ArrayList<>();
    private long timestampMs;

    RepairedTransactions(@Nullable Footer footer) {
        this.footer = footer;
    }

    /** Takes the batches of the replacement, in order. */
    void follow(ByteBuffer batches, int at) {
        timestampMs = Math.max(timestampMs, BatchHeader.maxTimestamp(batches, at));
        if (BatchHeader.control(batches, at)) {
            close(batches, at);
        } else if (BatchHeader.transactional(batches, at)) {
            open.putIfAbsent(
                    BatchHeader.producerId(batches, at),
                    new Open(
                            BatchHeader.baseOffset(batches, at),
                            BatchHeader.producerEpoch(batches, at)));
        }
    }

    private void close(ByteBuffer batches, int at) {
        MarkerBatch marker = MarkerBatch.read(batches, at).orElse(null);
        Open ended = marker == null ? null : open.remove(marker.producerId());
        if (marker != null && ended != null && !marker.commit()) {
            aborted.add(
                    new AbortedTransaction(
                            marker.producerId(),
                            ended.firstOffset,
                            BatchHeader.baseOffset(batches, at)));
        }
    }

    /**
     * The abort markers for lost offsets, by offset. Without its marker, a consumer would also skip
     * the producer's next transaction.
     */
    SortedMap<Long, ByteBuffer> abortMarkers(long from, long to) throws IOException {
        SortedMap<Long, ByteBuffer> markers = new TreeMap<>();
        if (footer != null) {
            footer.aborted().stream()
                    .filter(each -> each.markerOffset() >= from && each.markerOffset() < to)
                    .forEach(each -> markers.put(each.markerOffset(), abort(each.producerId())));
        } else if (open.size() <= to - from) {
            open.keySet().forEach(producer -> markers.put(from + markers.size(), abort(producer)));
        } else {
            throw new IOException(
                    "offset %d may have been the marker of any of %d open transactions; to continue, delete the records before offset %d"
                            .formatted(from, open.size(), to));
        }
        return markers;
    }

    private ByteBuffer abort(long producer) {
        Open known = open.get(producer);
        return new MarkerBatch(producer, known == null ? 0 : known.epoch, false, 0)
                .encode(timestampMs)
                .slice();
    }

    /**
     * Looks for the markers of the transactions that are open at the end of the object. Returns the
     * lost offset at which the search has ended, or -1 if every outcome is known.
     */
    long decide(long objectEnd, LaterBatches later) throws IOException {
        long next = objectEnd;
        while (footer == null && !open.isEmpty()) {
            long from = next;
            ByteBuffer batches = later.read(from);
            for (int at = 0;
                    at < batches.limit()
                            && BatchHeader.baseOffset(batches, at) == next
                            && !GapBatch.is(batches, at);
                    at += BatchHeader.sizeBytes(batches, at)) {
                close(batches, at);
                next = BatchHeader.lastOffset(batches, at) + 1;
            }
            if (next == from) {
                for (Map.Entry<Long, Open> each : open.entrySet()) {
                    aborted.add(
                            new AbortedTransaction(
                                    each.getKey(), each.getValue().firstOffset, next++));
                }
                return from;
            }
        }
        return -1;
    }

    List<AbortedTransaction> aborted() {
        return footer != null ? footer.aborted() : aborted;
    }
}

package io.mlog.storage.log;

import io.mlog.records.AbortedTransaction;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentTransactions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the aborted transactions among some offsets of one segment: in its own index, and for those
 * that it leaves open in the indexes of the segments after it. One use, one thread; blocks.
 */
final class AbortSearch {
    private final LogState log;
    private final long from;
    private final long to;
    private final List<AbortedTransaction> aborted = new ArrayList<>();

    /** First offsets by producer, of the transactions whose marker is not found yet. */
    private Map<Long, Long> open = Map.of();

    private boolean allSeen;

    /** Searches from {@code from} up to {@code to}, which is at most the last stable offset. */
    AbortSearch(LogState log, long from, long to) {
        this.log = log;
        this.from = from;
        this.to = to;
    }

    /**
     * Empty when a segment has left the log meanwhile.
     *
     * @param noneBelow no batch below this offset is transactional
     */
    Optional<List<AbortedTransaction>> in(Segment segment, long noneBelow)
            throws IOException, CorruptBatchException {
        Segment[] list = log.segments().list();
        int at = LogSegments.floor(list, segment.baseOffset());
        boolean there = at >= 0 && list[at] == segment && consult(segment, noneBelow, this::begin);
        for (int next = at + 1; there && next < list.length && !open.isEmpty(); next++) {
            there = consult(list[next], noneBelow, this::follow);
        }
        return there ? Optional.of(aborted) : Optional.empty();
    }

    /** Damage counts only when it hides a part of the answer. */
    private boolean consult(Segment segment, long noneBelow, Consumer<SegmentTransactions> reader)
            throws IOException, CorruptBatchException {
        if (!segment.retain()) {
            return false;
        }
        try {
            segment.transactions().consult(noneBelow, log.search(), reader);
        } catch (CorruptBatchException damage) {
            if (!allSeen || !open.isEmpty()) {
                throw damage;
            }
        } finally {
            segment.release();
        }
        return true;
    }

    private void begin(SegmentTransactions own) {
        aborted.addAll(own.aborted(from, to));
        open = own.open(to);
        allSeen = own.end().offset() >= to;
    }

    private void follow(SegmentTransactions later) {
        Map<Long, Long> markers = later.firstMarkers();
        open.forEach((producerId, first) -> {
            long marker = markers.getOrDefault(producerId, SegmentTransactions.COMMITTED);
            if (marker != SegmentTransactions.COMMITTED) {
                aborted.add(new AbortedTransaction(producerId, first, marker));
            }
        });
        open.keySet().removeIf(markers::containsKey);
    }
}

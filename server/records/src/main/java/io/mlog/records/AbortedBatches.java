package io.mlog.records;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tells the batches of aborted transactions from the others. Immutable. */
public final class AbortedBatches {
    /** For each producer the offsets of its markers, by first offset. */
    private final Map<Long, TreeMap<Long, Long>> markers = new HashMap<>();

    public AbortedBatches(List<AbortedTransaction> aborted) {
        for (AbortedTransaction each : aborted) {
            markers.computeIfAbsent(each.producerId(), id -> new TreeMap<>())
                    .put(each.firstOffset(), each.markerOffset());
        }
    }

    /** Whether the batch with its header at index {@code at} was aborted; a marker never is. */
    public boolean contains(ByteBuffer header, int at) {
        if (!BatchHeader.transactional(header, at)) {
            return false;
        }
        TreeMap<Long, Long> own = markers.get(BatchHeader.producerId(header, at));
        long offset = BatchHeader.baseOffset(header, at);
        Map.Entry<Long, Long> begun = own == null ? null : own.floorEntry(offset);
        return begun != null && offset < begun.getValue();
    }
}

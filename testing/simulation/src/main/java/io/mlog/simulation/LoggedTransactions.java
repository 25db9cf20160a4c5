package io.mlog.simulation;

import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the committed batches of one partition say about transactions, worked out without the
 * product's states and indexes.
 */
final class LoggedTransactions {
    private final int partition;
    private final Intents intents;
    private final Map<Long, Span> open = new HashMap<>();
    private final List<Span> spans = new ArrayList<>();
    private final Map<Long, Span> byBaseOffset = new HashMap<>();

    /** The batches of a producer from one of its markers to the next. */
    private static final class Span {
        final long firstOffset;
        final Map<Intent, List<Integer>> sequences = new LinkedHashMap<>();
        long markerOffset = Long.MAX_VALUE;
        boolean committed;

        Span(long firstOffset) {
            this.firstOffset = firstOffset;
        }
    }

    LoggedTransactions(int partition, Intents intents) {
        this.partition = partition;
        this.intents = intents;
    }

    /** Takes the next transactional batch or marker. */
    void add(ByteBuffer batches, int at) {
        long producerId = BatchHeader.producerId(batches, at);
        long offset = BatchHeader.baseOffset(batches, at);
        if (BatchHeader.control(batches, at)) {
            end(MarkerBatch.read(batches, at).orElseThrow(), offset);
            return;
        }
        Span span = open.computeIfAbsent(producerId, id -> new Span(offset));
        if (span.firstOffset == offset) {
            spans.add(span);
        }
        span.sequences
                .computeIfAbsent(intents.of(batches, at), first -> new ArrayList<>())
                .add(BatchHeader.baseSequence(batches, at));
        byBaseOffset.put(offset, span);
    }

    private void end(MarkerBatch marker, long offset) {
        Span span = open.remove(marker.producerId());
        if (span != null) {
            span.markerOffset = offset;
            span.committed = marker.commit();
            span.sequences.forEach(
                    (intent, sequences) -> intent.marked(partition, sequences, marker.commit()));
        }
    }

    /** The last stable offset of a log that ends at {@code end}. */
    long stableOffset(long end) {
        for (Span each : spans) {
            if (each.markerOffset >= end) {
                return Math.min(end, each.firstOffset);
            }
        }
        return end;
    }

    boolean isCommitted(long baseOffset) {
        return Objects.requireNonNull(byBaseOffset.get(baseOffset)).committed;
    }
}

package io.mlog.storage.log;

import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.storage.log.BatchSource.Kind;
import io.mlog.storage.segment.LeaderEpochs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gets the batches of an offset range from the sources of one repair attempt. It accepts a batch
 * only if its checksum is right, and its offsets and leader epoch match this log. One thread.
 */
final class Copies {

    /** Takes the contents of a range in offset order. */
    interface Sink {
        void batches(ByteBuffer batches) throws IOException;

        /** No source has these offsets. */
        void missing(OffsetGap offsets) throws IOException;
    }

    /** The replica cannot repair itself, although a copy of its records may exist. */
    static final class Obstacle extends IOException {
        private static final long serialVersionUID = 1L;

        Obstacle(String message) {
            super(message);
        }
    }

    private final LeaderEpochs epochs;
    private final long startOffset;
    private final boolean compacted;

    /** The error of each source that has failed, by its name. */
    private final Map<String, String> failed = new LinkedHashMap<>();

    private final Set<String> used = new LinkedHashSet<>();

    Copies(LeaderEpochs epochs, long startOffset, boolean compacted) {
        this.epochs = epochs;
        this.startOffset = startOffset;
        this.compacted = compacted;
    }

    LeaderEpochs epochs() {
        return epochs;
    }

    long startOffset() {
        return startOffset;
    }

    List<String> unreachable() {
        return failed.entrySet().stream()
                .map(each -> "%s (%s)".formatted(each.getKey(), each.getValue()))
                .toList();
    }

    /** The sources that have supplied records since the last call. */
    List<String> takeUsed() {
        List<String> names = List.copyOf(used);
        used.clear();
        return names;
    }

    /** Passes the whole range to the sink. Offsets below the log start offset become a gap. */
    void copy(long from, long to, List<BatchSource> sources, Sink sink) throws IOException {
        long next = from;
        while (Math.max(next, startOffset) < to) {
            next = copySome(next, to, sources, sink);
        }
        gap(next, to, sink);
    }

    private long copySome(long from, long to, List<BatchSource> sources, Sink sink)
            throws IOException {
        long offset = Math.max(from, startOffset);
        int epoch = epochs.epochAt(offset);
        long end = to;
        boolean gap = false;
        for (BatchSource source : sources) {
            ByteBuffer batches = read(source, offset);
            if (!batches.hasRemaining()) {
                continue;
            }
            long base = BatchHeader.baseOffset(batches, 0);
            if (base > offset) {
                end = Math.min(end, base);
            } else if (GapBatch.is(batches, 0)) {
                if (source.kind() == Kind.IN_SYNC
                        || (BatchHeader.leaderEpoch(batches, 0) == epoch
                                && (compacted || source.kind() != Kind.STORE))) {
                    gap = true;
                    end = Math.min(end, BatchHeader.lastOffset(batches, 0) + 1);
                }
            } else {
                long usableEnd = base >= from ? trim(batches, base, to, false) : base;
                if (usableEnd > base) {
                    gap(from, base, sink);
                    used.add(source.name());
                    sink.batches(batches);
                    return usableEnd;
                }
                if (source.kind() == Kind.IN_SYNC) {
                    throw new Obstacle(
                            "the batch at offset %d on %s does not fit into this log"
                                    .formatted(offset, source.name()));
                }
            }
        }
        // A gap can stand for an accepted loss, whose records an unreachable source may still have.
        if (gap && (compacted || failed.isEmpty())) {
            gap(from, end, sink);
        } else {
            gap(from, offset, sink);
            sink.missing(new OffsetGap(offset, end));
        }
        return end;
    }

    /**
     * Limits the buffer to its first batches that are intact, continue each other from {@code
     * from}, end by {@code to} and have this log's leader epochs. Returns their end offset.
     */
    long trim(ByteBuffer batches, long from, long to, boolean withGaps) {
        long next = from;
        int at = 0;
        while (at < batches.limit()
                && BatchCheck.whole(batches, at).isWhole()
                && BatchHeader.baseOffset(batches, at) == next
                && BatchHeader.lastOffset(batches, at) < to
                && hasOwnEpoch(batches, at)
                && (withGaps || !GapBatch.is(batches, at))) {
            next = BatchHeader.lastOffset(batches, at) + 1;
            at += BatchHeader.sizeBytes(batches, at);
        }
        batches.limit(at);
        return next;
    }

    private boolean hasOwnEpoch(ByteBuffer batches, int at) {
        long last = BatchHeader.lastOffset(batches, at);
        return last < startOffset || BatchHeader.leaderEpoch(batches, at) == epochs.epochAt(last);
    }

    /** Passes gap batches with this log's leader epochs to the sink. */
    void gap(long from, long to, Sink sink) throws IOException {
        for (long next = from; next < to; ) {
            int epoch = epochs.epochAt(Math.max(next, startOffset));
            long epochEnd = epoch < 0 ? to : epochs.endOf(epoch, to).offset();
            int offsets = (int) Math.min(Math.min(to, epochEnd) - next, Integer.MAX_VALUE);
            ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
            GapBatch.put(batch, 0, next, offsets, Math.max(0, epoch));
            sink.batches(batch);
            next += offsets;
        }
    }

    /** The source's batches from {@code offset} on, of which the first is intact; or none. */
    ByteBuffer read(BatchSource source, long offset) {
        if (!failed.containsKey(source.name())) {
            try {
                ByteBuffer batches = source.reader().read(offset, epochs.epochAt(offset)).slice();
                if (!batches.hasRemaining()
                        || (BatchCheck.whole(batches, 0).isWhole()
                                && BatchHeader.lastOffset(batches, 0) >= offset)) {
                    return batches;
                }
                failed.put(source.name(), "it has sent an invalid batch");
            } catch (IOException | MlogException failure) {
                failed.put(
                        source.name(),
                        failure instanceof MlogException error
                                ? error.reason()
                                : String.valueOf(failure.getMessage()));
            }
        }
        return ByteBuffer.allocate(0);
    }
}

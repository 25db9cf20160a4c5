package io.mlog.storage.log;

import io.mlog.storage.file.Damage;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.ScanBuffers;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a partition's producer state to the end of its log: the youngest snapshot, then the
 * headers of the batches after it, whose checksums it verifies. One use. Blocks; called by the
 * log's writer, or before the log is handed out.
 */
public final class ProducerReplay {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProducerReplay.class);

    private final ProducerSnapshots snapshots;
    private final ScanBuffers buffers;
    private Optional<Damage> corruption = Optional.empty();

    public ProducerReplay(ProducerSnapshots snapshots, ScanBuffers buffers) {
        this.snapshots = snapshots;
        this.buffers = buffers;
    }

    /**
     * Skips from a damaged batch to the next segment: the batches between are not served either.
     *
     * @return a batch with a wrong checksum, which the caller reports so that it is repaired
     */
    public Optional<Damage> run(Segment[] segments, long logStartOffset, ProducerState state)
            throws IOException {
        long end = segments[segments.length - 1].end().offset();
        OptionalLong restored = snapshots.restore(end, state);
        if (restored.isPresent() && restored.getAsLong() < logStartOffset) {
            // The deleted batches may have advanced any sequence. With a stale one, a producer's
            // next batch would be out of order forever; an unknown producer can continue.
            state.reset();
        } else if (restored.orElse(0) <= logStartOffset) {
            state.forgetOpenTransactions();
        }
        long from = Math.max(restored.orElse(0), logStartOffset);
        int first = Math.max(0, LogSegments.floor(segments, from));
        snapshots.incomplete(false);
        for (int i = first; i < segments.length; i++) {
            replay(segments[i], Math.max(from, segments[i].baseOffset()), state);
            if (i + 1 < segments.length
                    && segments[i].end().offset() < segments[i + 1].baseOffset()) {
                snapshots.incomplete(true);
            }
        }
        return corruption;
    }

    private void replay(Segment segment, long from, ProducerState state) throws IOException {
        BatchBoundary end = segment.end();
        if (from >= end.offset()) {
            return;
        }
        ByteBuffer window = buffers.take(end.position());
        try {
            BatchBoundary at =
                    from == segment.baseOffset()
                            ? segment.first()
                            : new SegmentSearch(buffers)
                                    .locate(segment, from, segment.boundaries(), end);
            BatchWalk walk =
                    new BatchWalk(segment.file(), segment.path(), at, end.position(), window);
            while (walk.next()) {
                verify(walk);
                state.replay(walk.headerOrMarker(), 0);
            }
            if (walk.nextOffset() < end.offset()) {
                snapshots.incomplete(true);
            }
        } catch (CorruptBatchException e) {
            snapshots.incomplete(true);
            LOGGER.warn("the producer state omits the batches after corrupt data: {}", e.damage());
        } finally {
            buffers.giveBack(window);
        }
    }

    /**
     * The header of a corrupt batch is probably intact, so it is replayed. Its producer or sequence
     * may be wrong, however, so the state must be rebuilt after the repair.
     */
    private void verify(BatchWalk walk) throws IOException {
        try {
            walk.checkCrc();
        } catch (CorruptBatchException e) {
            snapshots.incomplete(true);
            corruption = Optional.of(e.damage());
        }
    }
}

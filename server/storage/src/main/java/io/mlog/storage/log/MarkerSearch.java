package io.mlog.storage.log;

import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds how the transactions ended that were open at an offset, which may be below the log start.
 * The search stops at missing, compacted or corrupt batches: a marker may have been there, and the
 * producer's next marker would belong to another transaction. One use, one thread; blocks.
 */
final class MarkerSearch {
    private static final int WINDOW_BYTES = 64 << 10;

    private final Set<Long> open;
    private final long limitOffset;
    private final List<MarkerBatch> found = new ArrayList<>();
    private long next;

    MarkerSearch(Set<Long> producerIds, long offset, long limitOffset) {
        this.open = new HashSet<>(producerIds);
        this.next = offset;
        this.limitOffset = limitOffset;
    }

    List<MarkerBatch> in(Segment[] segments) throws IOException {
        for (Segment segment : segments) {
            if (segment.end().offset() > next && !search(segment)) {
                break;
            }
        }
        return found;
    }

    /** Returns whether the search continues in the next segment. */
    private boolean search(Segment segment) throws IOException {
        if (open.isEmpty() || segment.baseOffset() > next || !segment.retain()) {
            return false;
        }
        try {
            BatchWalk walk =
                    new BatchWalk(
                            segment.file(),
                            segment.path(),
                            segment.first(),
                            segment.end().position(),
                            ByteBuffer.allocate(WINDOW_BYTES));
            while (!open.isEmpty() && walk.next()) {
                if (walk.nextOffset() <= next) {
                    continue;
                }
                if (walk.nextOffset() > limitOffset || GapBatch.is(walk.header(), 0)) {
                    return false;
                }
                MarkerBatch.read(walk.headerOrMarker(), 0)
                        .filter(marker -> open.remove(marker.producerId()))
                        .ifPresent(found::add);
                next = walk.nextOffset();
            }
            return true;
        } catch (CorruptBatchException _) {
            return false;
        } finally {
            segment.release();
        }
    }
}

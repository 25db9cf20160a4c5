package io.mlog.storage.compaction;

import io.mlog.records.AbortedBatches;
import io.mlog.records.BatchHeader;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What one compaction knows of transactions: which batches were aborted, and which markers still
 * end something. It lasts from one new segment to the next, as transactions do. One thread.
 */
final class CompactedTransactions {
    private final CompactedLog log;
    private final CompactionRange range;

    /** The producers of which a transactional batch was kept since their last marker. */
    private final Set<Long> unended = new HashSet<>();

    private long searchedBase = -1;
    private AbortedBatches aborted = new AbortedBatches(List.of());

    CompactedTransactions(CompactedLog log, CompactionRange range) {
        this.log = log;
        this.range = range;
    }

    boolean isAborted(Segment segment, ByteBuffer batch)
            throws IOException, CorruptBatchException, CompactionStoppedException {
        if (BatchHeader.transactional(batch, 0) && segment.baseOffset() != searchedBase) {
            aborted =
                    new AbortedBatches(
                            log.aborted(segment)
                                    .orElseThrow(() ->
                                            new CompactionStoppedException(
                                                    segment.path() + " was deleted")));
            searchedBase = segment.baseOffset();
        }
        return aborted.contains(batch, 0);
    }

    /** Records of the batch stay. */
    void kept(ByteBuffer batch) {
        if (BatchHeader.transactional(batch, 0)) {
            unended.add(BatchHeader.producerId(batch, 0));
        }
    }

    /** Takes the next marker; says whether anything still needs it. */
    boolean end(ByteBuffer marker) {
        long offset = BatchHeader.baseOffset(marker, 0);
        return unended.remove(BatchHeader.producerId(marker, 0))
                || offset >= range.markersNeededFrom()
                || range.lastMarkers().contains(offset);
    }
}

package io.mlog.storage.log;

import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.IntactBatches.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Decides whether another log's batches may fill the holes of a compacted segment. One use, one
 * thread.
 *
 * <p>Replicas compact at different times. A deleted key would return if the new batches had a
 * record whose tombstone this log has removed, or lacked the tombstone of a record that this log
 * still has. The same applies to aborted records and their markers. A batch is therefore accepted
 * only if it is the very batch that was here, or if no record was removed from it or after it.
 */
final class CompactedSplice implements Copies.Sink {
    /** The source's batches could bring back a deleted key, or the source lacks some. */
    static final class Rejected extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final SurveyedSegment own;
    private final List<Run> holes;
    private final long startOffset;
    private final long compactedEnd;
    private int hole = -1;
    private long position;
    private boolean differs;

    /** No record was removed from this log at or after {@code compactedEnd}. */
    CompactedSplice(SurveyedSegment own, long startOffset, long compactedEnd) {
        this.own = own;
        this.holes = own.holes(startOffset);
        this.startOffset = startOffset;
        this.compactedEnd = compactedEnd;
    }

    @Override
    public void batches(ByteBuffer batches) throws IOException {
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            if (BatchHeader.lastOffset(batches, at) >= startOffset) {
                check(batches.slice(at, BatchHeader.sizeBytes(batches, at)));
            }
        }
    }

    @Override
    public void missing(OffsetGap offsets) throws Rejected {
        throw new Rejected();
    }

    private void check(ByteBuffer batch) throws IOException {
        long base = BatchHeader.baseOffset(batch, 0);
        while (hole < 0 || holes.get(hole).to().offset() <= base) {
            position = holes.get(++hole).from().position();
        }
        boolean same = wasHere(batch);
        differs |= !same;
        if ((!same && base < compactedEnd) || (differs && IntactBatches.isCompacted(batch, 0))) {
            throw new Rejected();
        }
        position += batch.limit();
    }

    /** Whether the corrupt bytes still have the batch's checksum, or all that it covers. */
    private boolean wasHere(ByteBuffer batch) throws IOException {
        if (position + batch.limit() > holes.get(hole).to().position()) {
            return false;
        }
        ByteBuffer corrupt = own.bytes((int) position, batch.limit());
        return BatchHeader.crc(corrupt, 0) == BatchHeader.crc(batch, 0)
                || corrupt.position(BatchHeader.CRC_START)
                        .equals(batch.duplicate().position(BatchHeader.CRC_START));
    }
}

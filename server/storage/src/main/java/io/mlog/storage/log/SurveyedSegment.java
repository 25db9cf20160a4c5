package io.mlog.storage.log;

import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A segment whose batches were all checked.
 *
 * @param truncationCount the segment's number of truncations at that time
 * @param end its size, and the offset at which the next segment begins
 */
record SurveyedSegment(
        Segment segment, int truncationCount, BatchBoundary end, IntactBatches intact) {
    /** The parts with corrupt or missing batches that end after {@code startOffset}. */
    List<Run> holes(long startOffset) {
        List<Run> holes = new ArrayList<>();
        BatchBoundary from = segment.first();
        for (Run run : intact.runs()) {
            holes.add(new Run(from, run.from()));
            from = run.to();
        }
        holes.add(new Run(from, end));
        holes.removeIf(hole -> hole.to().offset() <= Math.max(hole.from().offset(), startOffset));
        return holes;
    }

    /** See {@link IntactBatches#bytes}. The caller holds the segment. */
    ByteBuffer bytes(int position, int size) throws IOException {
        return IntactBatches.bytes(segment.file(), position, size);
    }
}

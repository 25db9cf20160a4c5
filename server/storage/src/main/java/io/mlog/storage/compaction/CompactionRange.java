package io.mlog.storage.compaction;

import io.mlog.storage.segment.Segment;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The input of a compaction, as of its plan.
 *
 * @param segments closed segments, beginning with the log's first
 * @param firstDirty offset from which keys are gathered
 * @param end behind the last of the segments
 * @param nowMs time of the plan: tombstones whose horizon lies before it are removed
 * @param deleteRetentionMs how long other tombstones are kept
 * @param lastBatches of the producers, by {@link
 *     io.mlog.storage.log.ProducerState#lastBatchesBelow}
 * @param lastMarkers offsets of the producers' last markers, which stay
 * @param markersNeededFrom offset from which all markers stay
 * @param tombstonesNeededFrom offset from which tombstones outlast their horizon
 * @param segmentBytes size up to which segments are joined
 * @param cuts {@link io.mlog.storage.log.LogCompactor#cuts} at that time
 */
public record CompactionRange(
        List<Segment> segments,
        long firstDirty,
        long end,
        long nowMs,
        long deleteRetentionMs,
        Map<Long, Long> lastBatches,
        Set<Long> lastMarkers,
        long markersNeededFrom,
        long tombstonesNeededFrom,
        int segmentBytes,
        int cuts) {
    public CompactionRange {
        segments = List.copyOf(segments);
        lastBatches = Map.copyOf(lastBatches);
        lastMarkers = Set.copyOf(lastMarkers);
    }
}

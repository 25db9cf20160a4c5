package io.mlog.broker.disk;

import io.mlog.partitions.Partition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;

/**
 * The positions of the logs at the last check, so that checkpoints are written only when a log has
 * changed. A check is very cheap, since there may be ten thousand logs. One thread.
 */
final class CheckpointedMarks {
    private final Map<Partition, Mark> marks = new HashMap<>();

    private static final class Mark {
        private long start;
        private long end = -1;
        private long flushed;
        private long highWatermark;

        boolean moves(Partition partition) {
            long newStart = partition.log().logStartOffset();
            long newEnd = partition.log().logEndOffset();
            long newFlushed = partition.log().flushedOffset();
            long newHighWatermark = partition.highWatermark();
            boolean moved =
                    newStart != start
                            || newEnd != end
                            || newFlushed != flushed
                            || newHighWatermark != highWatermark;
            start = newStart;
            end = newEnd;
            flushed = newFlushed;
            highWatermark = newHighWatermark;
            return moved;
        }
    }

    /** Whether any log has changed, come or gone since the last check. */
    boolean haveMoved(Collection<Partition> partitions) {
        boolean moved = false;
        int count = 0;
        for (Partition partition : partitions) {
            moved |= marks.computeIfAbsent(partition, fresh -> new Mark()).moves(partition);
            count++;
        }
        if (marks.size() != count) {
            marks.keySet().retainAll(new HashSet<>(partitions));
            moved = true;
        }
        return moved;
    }

    /** Makes the next check report a change. */
    void forget() {
        marks.clear();
    }
}

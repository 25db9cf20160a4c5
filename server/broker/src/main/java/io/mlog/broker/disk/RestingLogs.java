package io.mlog.broker.disk;

import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.MovedLogs;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Spares one periodic task its visits to idle logs. Once a log is flushed and committed to its end,
 * none of its offsets moves before it is written or truncated, which {@link MovedLogs} reports. One
 * thread.
 */
final class RestingLogs {
    private static final long UNKNOWN = -1;

    private final MovedLogs.Watch watch;
    private final HostedPartitions hosted;
    private List<Partition> unsettled = List.of();
    private long hostedChanges = UNKNOWN;

    /**
     * The partitions to visit.
     *
     * @param all whether these are all partitions, because some may have come or gone
     */
    record Moved(List<Partition> partitions, boolean all) {
        boolean any() {
            return all || !partitions.isEmpty();
        }
    }

    RestingLogs(DataDirectory directory, HostedPartitions hosted) {
        this.watch = directory.changes().watch();
        this.hosted = hosted;
    }

    /** The offsets of all other partitions are as the caller found them after an earlier call. */
    Moved moved() {
        // Read first: what changes during the visit is left for the next call.
        long changes = hosted.changes();
        boolean all = changes != hostedChanges;
        hostedChanges = changes;
        Set<Partition> moved = new HashSet<>(unsettled);
        for (TopicPartition name : watch.take()) {
            Partition partition = hosted.find(name);
            if (partition == null) {
                all = true;
            } else {
                moved.add(partition);
            }
        }
        List<Partition> partitions = List.copyOf(all ? hosted.all() : moved);
        unsettled = partitions.stream().filter(each -> !rests(each)).toList();
        return new Moved(partitions, all);
    }

    private static boolean rests(Partition partition) {
        long end = partition.log().logEndOffset();
        return partition.log().flushedOffset() == end && partition.highWatermark() == end;
    }

    /** Makes the next call return all partitions. */
    void forget() {
        hostedChanges = UNKNOWN;
    }
}

package io.mlog.broker;

import io.mlog.broker.flush.Flusher;
import io.mlog.broker.partition.HostedPartitions;
import io.mlog.broker.partition.Partition;
import io.mlog.core.replication.HighWatermark.Durability;

/**
 * Schedules the flushes of partitions with {@code flush=os}, for which no acknowledgement waits.
 * Has its own timer, since a slow disk may delay the maintenance thread. One thread; does not
 * block.
 */
record UnpromisedFlushes(HostedPartitions hosted, RestingLogs resting, Flusher flusher)
        implements Runnable {
    @Override
    public void run() {
        if (!resting.mayHaveMoved()) {
            return;
        }
        for (Partition partition : hosted.all()) {
            if (partition.settings().topic().flush() == Durability.OS
                    && partition.log().flushedOffset() < partition.log().logEndOffset()) {
                flusher.schedule(partition.maintenance());
            }
        }
    }
}

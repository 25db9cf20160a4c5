package io.mlog.broker.disk;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.partitions.Partition;
import io.mlog.partitions.flush.Flusher;

/**
 * Schedules the flushes of partitions with {@code flush=os}, for which no acknowledgement waits.
 * Has its own timer, since a slow disk may delay the maintenance thread. One thread; does not
 * block.
 */
record UnpromisedFlushes(RestingLogs resting, Flusher flusher) implements Runnable {
    @Override
    public void run() {
        for (Partition partition : resting.moved().partitions()) {
            if (partition.settings().topic().flush() == Durability.OS
                    && partition.log().flushedOffset() < partition.log().logEndOffset()) {
                flusher.schedule(partition.maintenance());
            }
        }
    }
}

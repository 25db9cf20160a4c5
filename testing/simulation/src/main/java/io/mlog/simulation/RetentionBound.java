package io.mlog.simulation;

import io.mlog.partitions.Partition;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;

/**
 * Computes, without the product's rules, which records of a partition are beyond the topic's total
 * retention. Deleting them is allowed, and never required.
 */
record RetentionBound(TierSettings settings, CommittedRecords records) {
    /** Raises {@link CommittedRecords#deletableBelow} by what one replica has now. */
    void advance(Partition replica, long nowMs) {
        if (settings.retentionMs() >= 0) {
            int index = records.countBelow(records.deletableBelow());
            while (index < records.size()
                    && nowMs - records.batch(index).timestampMs() > settings.retentionMs()) {
                records.mayDeleteBelow(records.batch(index++).endOffset());
            }
        }
        if (settings.retentionBytes() >= 0 && replica.offline().isEmpty()) {
            long missing = settings.retentionBytes() - uncommittedBytes(replica);
            int index = records.countBelow(replica.highWatermark());
            while (missing > 0 && index > 0) {
                missing -= records.batch(--index).sizeBytes();
            }
            if (index > 0) {
                records.mayDeleteBelow(records.batch(index - 1).endOffset());
            }
        }
    }

    /** As in Kafka, these count towards {@code retention.bytes}. */
    private static long uncommittedBytes(Partition replica) {
        PartitionLog log = replica.log();
        long bytes = 0;
        for (long next = replica.highWatermark(); next < log.logEndOffset(); ) {
            ByteBuffer batches =
                    ReplicaWatch.bytes(log.read(next, 1 << 20, log.logEndOffset(), true));
            bytes += batches.remaining();
            next = CommittedRecords.Batch.lastOf(batches).endOffset();
        }
        return bytes;
    }
}

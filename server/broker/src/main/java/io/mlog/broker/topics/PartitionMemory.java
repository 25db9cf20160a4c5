package io.mlog.broker.topics;

import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.storage.DataDirectory;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the heap of the metadata, the replicas and their segments to the budget. Appends create
 * segments and must not be rejected for that, so while the share is exceeded the logs ignore small
 * segment limits instead. One thread calls {@link #measure} periodically; it does no I/O.
 */
public final class PartitionMemory {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMemory.class);

    /** Compaction and the release of idle indexes move no offset, so idle logs are counted too. */
    private static final int MOST_SKIPPED = 20;

    /**
     * A count visits every log, so it waits for enough changes. A change adds at most one segment.
     */
    private static final int VISITS_PER_CHANGE = 16;

    private final int self;
    private final Supplier<MetadataImage> metadata;
    private final DataDirectory directory;
    private final MemoryBudget budget;
    private final FromImage<MetadataFootprint> footprint = MetadataFootprint.tracked();
    private volatile long segmentBytes;
    private long reportedBytes;
    private long countedChanges;
    private int skipped = MOST_SKIPPED;
    private boolean exceeded;

    /** Reports nothing before the first {@link #measure}. */
    public PartitionMemory(
            int self,
            Supplier<MetadataImage> metadata,
            DataDirectory directory,
            MemoryBudget budget) {
        this.self = self;
        this.metadata = metadata;
        this.directory = directory;
        this.budget = budget;
    }

    /** The heap that grows with retention, as of the last measurement. Any thread. */
    public long segmentBytes() {
        return segmentBytes;
    }

    /** How many more replicas fit into this broker's share, as of the last measurement. */
    public static int replicaRoom(MemoryBudget budget) {
        long free =
                budget.shareBytes(MemoryKind.PARTITIONS) - budget.usedBytes(MemoryKind.PARTITIONS);
        return Math.clamp(free / MetadataFootprint.LARGE_REPLICA_BYTES, 0, Integer.MAX_VALUE);
    }

    /** Updates the budget. */
    public void measure() {
        MetadataImage image = metadata.get();
        long changes = directory.changes().count();
        if (changes - countedChanges > directory.logCount() / VISITS_PER_CHANGE
                || ++skipped > MOST_SKIPPED) {
            countedChanges = changes;
            skipped = 0;
            segmentBytes = directory.segmentHeapBytes();
        }
        long used = footprint.of(image).bytesOn(self) + segmentBytes;
        budget.add(MemoryKind.PARTITIONS, used - reportedBytes);
        reportedBytes = used;
        long share = budget.shareBytes(MemoryKind.PARTITIONS);
        if (exceeded != (used > share)) {
            exceeded = used > share;
            directory.useLargeSegments(exceeded);
            log(used, share);
        }
    }

    private void log(long used, long share) {
        if (exceeded) {
            LOG.warn(
                    "partitions and their segments use {} bytes of memory, more than the limit of {}: segment.bytes and segment.ms below their defaults are ignored until there is room; lower retention, {}",
                    used,
                    share,
                    MemoryKind.PARTITIONS.remedy());
        } else {
            LOG.info("partitions and their segments are within their memory limit again");
        }
    }
}

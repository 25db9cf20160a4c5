package io.mlog.tiering.write;

import io.mlog.core.tiering.TierPlan;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.partitions.TieredLog;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Finds out when the backup of a compacted partition must be rewritten, so that it keeps no deleted
 * key. It covers one leader epoch, and assumes nothing about earlier ones. Owned by the uploader's
 * thread.
 */
final class BackupErasure {
    private static final long UNKNOWN = -1;

    /** The log's {@link PartitionLog#compactionSwaps} that the backup and the draft reflect. */
    private long backupSwaps = UNKNOWN;

    private long draftSwaps = UNKNOWN;
    private long replacedMs;
    private long foundEnd;

    /** An upload has met a batch from which compaction may have removed a tombstone. */
    static final class CompactedException extends IOException {
        private static final long serialVersionUID = 1;
        private final long endOffset;

        CompactedException(long endOffset) {
            super("the log is compacted before offset " + endOffset);
            this.endOffset = endOffset;
        }
    }

    /**
     * Throws {@link CompactedException} unless every offset has its record, or never had one. The
     * log does not know of a compaction that a crash interrupted, or that ran on the replica from
     * which it was copied. Any thread; blocks on the disk.
     */
    static void checkUncompacted(RecordsSlice batches, long firstOffset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        long next = firstOffset;
        for (int at = 0; at < batches.sizeBytes(); at += BatchHeader.sizeBytes(header, 0)) {
            batches.read(at, header.clear());
            long end = BatchHeader.lastOffset(header, 0) + 1;
            if (BatchHeader.recordCount(header, 0) < end - next
                    && !BatchHeader.deduplicated(header, 0)) {
                throw new CompactedException(end);
            }
            next = end;
        }
    }

    void found(CompactedException compacted) {
        foundEnd = Math.max(foundEnd, compacted.endOffset);
    }

    /** The first offset that no compaction is known to have reached. */
    long compactedEnd(TieredLog log) {
        return Math.max(foundEnd, log.cleanedEnd());
    }

    /** A topic with {@code max.compaction.lag.ms} is rewritten at most once in that time. */
    boolean isDue(TierPolicy policy, PartitionLog log, long nowMs) {
        long maxLagMs = policy.topic().compaction().maxLagMs();
        if (!policy.topic().compact() || maxLagMs == Long.MAX_VALUE) {
            return false;
        }
        return backupSwaps == UNKNOWN
                ? log.cleanedOffset() > log.logStartOffset()
                : log.compactionSwaps() > backupSwaps && nowMs - replacedMs >= maxLagMs;
    }

    void rewriteBegan(PartitionLog log) {
        draftSwaps = log.compactionSwaps();
    }

    void committed(TierPlan.Step step, long nowMs) {
        if (step == TierPlan.Step.REPLACE) {
            backupSwaps = draftSwaps;
            replacedMs = nowMs;
        }
    }
}

package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.remote.CorruptObjectException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records that a replica must set aside before it replaces its log by the remote log (R14).
 *
 * @param missingFrom the first offset whose object is missing or may be corrupt; -1 if there is
 *     none
 * @param lost the committed records from the offset at which the two logs diverge
 */
record LocalOnlyRecords(long missingFrom, LostRecords lost) {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /** Compares the two logs, apart from the deleted offsets. Blocks on the store. */
    static LocalOnlyRecords find(ReplicaState replica, RemoteLog remote) throws IOException {
        TieredLog tiered = replica.tiered();
        long committedEnd = replica.readableEnd();
        long from = Math.max(replica.log().logStartOffset(), remote.start());
        long to = Math.min(replica.log().logEndOffset(), remote.end());
        try {
            long stored = from < to ? tiered.tier().verifiedEnd(tiered, remote, from, to) : to;
            long divergence = divergence(replica, remote, from, Math.min(stored, committedEnd));
            return new LocalOnlyRecords(
                    stored < to ? stored : -1, new LostRecords(divergence, committedEnd));
        } catch (CorruptObjectException corrupt) {
            // A retry would fail again, so the replica keeps all that it could not compare.
            LOG.warn(
                    "cannot compare {} with its remote log: {}",
                    replica.name(),
                    corrupt.getMessage());
            return new LocalOnlyRecords(from, new LostRecords(remote.end(), committedEnd));
        }
    }

    /** Sets aside the records from {@link #missingFrom} on in a file. Blocks on the disk. */
    void saveMissing(ReplicaState replica) {
        if (missingFrom >= 0) {
            LOG.error(
                    "the remote store lacks records of {} from offset {} on; this replica's records are set aside in {}",
                    replica.name(),
                    missingFrom,
                    replica.log().setAsideFrom(missingFrom));
        }
    }

    /**
     * The first offset of a range at which the logs differ, or else the remote end. The range must
     * have objects. Blocks on the store, unless the metadata shows that the logs agree.
     */
    static long divergence(ReplicaState replica, RemoteLog remote, long from, long to)
            throws IOException {
        if (from >= to
                || reachesLastEpoch(replica.log(), remote)
                || agrees(replica, remote, to - 1)) {
            return remote.end();
        }
        long low = from;
        long high = to - 1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (agrees(replica, remote, middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Whether the same leader wrote the last remote record and the local record nearest to it. */
    private static boolean reachesLastEpoch(PartitionLog log, RemoteLog remote) {
        long last = Math.min(log.logEndOffset(), remote.end()) - 1;
        return remote.lastEpoch() >= 0 && log.epochForOffset(last) == remote.lastEpoch();
    }

    /** Two logs with the same leader epoch at an offset have the same records up to that offset. */
    private static boolean agrees(ReplicaState replica, RemoteLog remote, long offset)
            throws IOException {
        TieredLog tiered = replica.tiered();
        int epoch = replica.log().epochForOffset(offset);
        // Retention may have removed the record and its epoch during the comparison.
        return offset < replica.log().logStartOffset()
                || epoch == tiered.tier().epochAt(tiered.id(), remote, offset);
    }
}

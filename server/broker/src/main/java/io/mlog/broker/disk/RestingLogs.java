package io.mlog.broker.disk;

import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.storage.DataDirectory;

/**
 * Spares one periodic task its look at every log while the broker is idle. Once all logs are
 * flushed and committed to their ends, none of their offsets moves before a log is written, cut,
 * added or removed, and that is counted. One thread.
 */
final class RestingLogs {
    private static final long NOT_AT_REST = -1;

    private final DataDirectory directory;
    private final HostedPartitions hosted;
    private long changesAtRest = NOT_AT_REST;

    RestingLogs(DataDirectory directory, HostedPartitions hosted) {
        this.directory = directory;
        this.hosted = hosted;
    }

    /** False when every offset of every log is as the caller found it after the last call. */
    boolean mayHaveMoved() {
        // Read first: what changes during the look is left for the next call.
        long changes = directory.changes() + hosted.changes();
        if (changes == changesAtRest) {
            return false;
        }
        changesAtRest = hosted.all().stream().allMatch(RestingLogs::rests) ? changes : NOT_AT_REST;
        return true;
    }

    private static boolean rests(Partition partition) {
        long end = partition.log().logEndOffset();
        return partition.log().flushedOffset() == end && partition.highWatermark() == end;
    }

    /** Makes the next call report a change. */
    void forget() {
        changesAtRest = NOT_AT_REST;
    }
}

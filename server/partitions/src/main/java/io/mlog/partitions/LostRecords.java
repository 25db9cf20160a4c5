package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Committed records that a replica must remove, because a leader was elected without them.
 *
 * @param committedEnd the replica's high watermark; nothing is lost unless it exceeds {@code from}
 */
record LostRecords(long from, long committedEnd) {
    static final LostRecords NONE = new LostRecords(0, 0);

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    boolean isEmpty() {
        return from >= committedEnd;
    }

    /** Copies the log from these records on to a file, and reports the loss. Blocks on the disk. */
    void setAside(ReplicaState replica) {
        if (isEmpty()) {
            return;
        }
        String outcome = copy(replica);
        replica.lostRecords()
                .addAndGet(OffsetGap.records(replica.tiered().remote().gaps(), from, committedEnd));
        LOG.error(
                "{} has lost the committed records from offset {} to {}: a leader was elected without them. They are truncated from this replica, and {}",
                replica.name(),
                from,
                committedEnd - 1,
                outcome);
    }

    private String copy(ReplicaState replica) {
        try {
            return "a copy is set aside in " + replica.log().setAsideFrom(from);
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.CORRUPT_MESSAGE) {
                throw failure;
            }
            return "a copy cannot be set aside: " + failure.reason();
        }
    }
}

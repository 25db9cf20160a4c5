package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A truncation of a follower's log, after which it can continue its leader's log: at {@code
 * offset}, or all of it, to restart at {@code offset}.
 *
 * @param rest the answer to append after a restart; null when there is none
 * @param lost the committed records that the leader lacks, as far as this replica knows
 */
record FollowerTruncation(
        long offset,
        boolean restarts,
        @Nullable ReplicaData rest,
        LostRecords lost,
        @Nullable RemoteEnd remoteEnd) {

    /** What the remote store knows about the records before a restarted log. */
    record RemoteEnd(int lastEpoch, ByteBuffer producers, LocalOnlyRecords localOnly) {}

    /**
     * Removes the records at {@code offset} and above; {@code highWatermark} is the one that the
     * replica knows.
     */
    static FollowerTruncation at(long offset, long highWatermark) {
        return new FollowerTruncation(
                offset, false, null, new LostRecords(offset, highWatermark), null);
    }

    /** Removes everything, to restart at {@code offset}, where the leader's log starts. */
    static FollowerTruncation anew(long offset, long highWatermark) {
        return new FollowerTruncation(
                offset, true, null, new LostRecords(offset, highWatermark), null);
    }

    /** Removes everything, to copy it from the leader again, so nothing is lost. */
    static FollowerTruncation anew(long offset) {
        return new FollowerTruncation(offset, true, null, LostRecords.NONE, null);
    }

    /** Restarts an empty log with the first batch of {@code rest}. */
    static FollowerTruncation toBeginWith(ReplicaData rest, long offset) {
        return new FollowerTruncation(offset, true, rest, LostRecords.NONE, null);
    }

    /** Removes everything, to continue after the records in the remote store. */
    static FollowerTruncation after(
            RemoteLog remote, ByteBuffer producers, LocalOnlyRecords localOnly) {
        return new FollowerTruncation(
                remote.end(),
                true,
                null,
                localOnly.lost(),
                new RemoteEnd(remote.lastEpoch(), producers, localOnly));
    }

    /**
     * Truncates the log. Waits for the disk, so the partition's lock must not be held.
     *
     * @throws MlogException when the disk fails, or when a damaged part would have to be read
     */
    void carryOut(ReplicaState replica) {
        if (replica.link() instanceof LinkView.Truncating wanted) {
            new LinkTruncation(replica, wanted).setAsideLocalTail(offset);
        } else {
            lost.setAside(replica);
            Undeletion undeletion = replica.undeletion();
            if (undeletion != null && lost.isEmpty() && !replica.log().isCorrupt()) {
                undeletion.saveFrom(offset, replica.log());
            }
        }
        if (remoteEnd != null) {
            remoteEnd.localOnly().saveMissing(replica);
            keepBelow(replica.tiered().remote().start(), replica);
            replica.log().restartAt(offset, remoteEnd.lastEpoch(), remoteEnd.producers());
        } else if (restarts) {
            keepBelow(offset, replica);
            replica.log().restartAt(offset);
        } else {
            replica.log().truncateTo(offset);
        }
    }

    /**
     * Lets the committed records below the leader's log start offset leave as if retention had
     * removed them here. A restart would delete them although the retention can be undone.
     */
    private static void keepBelow(long leadersStart, ReplicaState replica) {
        PartitionLog log = replica.log();
        long committed = replica.readableEnd();
        long start = Math.min(leadersStart, committed);
        if (!log.kept().isActive() || log.isCorrupt() || start < log.logStartOffset()) {
            return;
        }
        try {
            if (start == committed) {
                start = log.truncateTo(committed);
                log.roll();
            }
            log.advanceLogStart(start);
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.DISK_FULL) {
                throw failure;
            }
            // Only the restart can free space.
        }
    }
}

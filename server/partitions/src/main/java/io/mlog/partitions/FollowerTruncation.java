package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A truncation of a follower's log, after which it can continue its leader's log: at {@code
 * offset}, or all of it, to restart at {@code offset}.
 *
 * @param rest the answer to append after a restart; null when there is none
 * @param committedEnd end of the committed records that the leader lacks, {@link #NO_LOSS} when it
 *     lacks none that are known here
 */
record FollowerTruncation(
        long offset,
        boolean restarts,
        @Nullable ReplicaData rest,
        long committedEnd,
        @Nullable RemoteEnd remoteEnd) {

    /** What the remote store knows about the records before a restarted log. */
    record RemoteEnd(int lastEpoch, ByteBuffer producers, long firstOnlyLocal) {}

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);
    private static final long NO_LOSS = -1;

    /**
     * Removes the records at {@code offset} and above; {@code highWatermark} is the one that the
     * replica knows.
     */
    static FollowerTruncation at(long offset, long highWatermark) {
        return new FollowerTruncation(offset, false, null, lossAbove(offset, highWatermark), null);
    }

    /** Removes everything, to restart at {@code offset}, where the leader's log starts. */
    static FollowerTruncation anew(long offset, long highWatermark) {
        return new FollowerTruncation(offset, true, null, lossAbove(offset, highWatermark), null);
    }

    /** Removes everything, to copy it from the leader again, so nothing is lost. */
    static FollowerTruncation anew(long offset) {
        return new FollowerTruncation(offset, true, null, NO_LOSS, null);
    }

    /** Restarts an empty log with the first batch of {@code rest}. */
    static FollowerTruncation toBeginWith(ReplicaData rest, long offset) {
        return new FollowerTruncation(offset, true, rest, NO_LOSS, null);
    }

    /** Removes everything, to continue after the records in the remote store. */
    static FollowerTruncation after(
            RemoteLog remote, ByteBuffer producers, long firstOnlyLocal, long highWatermark) {
        return new FollowerTruncation(
                remote.end(),
                true,
                null,
                lossAbove(remote.end(), highWatermark),
                new RemoteEnd(remote.lastEpoch(), producers, firstOnlyLocal));
    }

    private static long lossAbove(long offset, long highWatermark) {
        return highWatermark > offset ? highWatermark : NO_LOSS;
    }

    /**
     * Truncates the log. Waits for the disk, so the partition's lock must not be held.
     *
     * @throws MlogException when the disk fails, or when a damaged part would have to be read
     */
    void carryOut(ReplicaState replica) {
        if (replica.link() instanceof LinkView.Truncating wanted) {
            new LinkTruncation(replica, wanted).saveLocalTail(offset);
        } else if (committedEnd != NO_LOSS) {
            keepLost(replica);
        }
        if (remoteEnd != null) {
            replica.tiered().keepOnlyLocal(remoteEnd.firstOnlyLocal());
            replica.log().restartAt(offset, remoteEnd.lastEpoch(), remoteEnd.producers());
        } else if (restarts) {
            replica.log().restartAt(offset);
        } else {
            replica.log().truncateTo(offset);
        }
    }

    /**
     * The leader lacks records that were committed: the replicas that had them did not return in
     * time. Every replica removes them from its log; here they are kept in a file for the operator.
     */
    private void keepLost(ReplicaState replica) {
        String kept = kept(replica);
        replica.lostRecords()
                .addAndGet(
                        OffsetGap.records(replica.tiered().remote().gaps(), offset, committedEnd));
        LOG.error(
                "{} has lost the committed records from offset {} to {}: the leader does not have them. They are truncated from this replica, and {}",
                replica.name(),
                offset,
                committedEnd - 1,
                kept);
    }

    private String kept(ReplicaState replica) {
        try {
            return "a copy is saved in " + replica.log().keepCopyFrom(offset);
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.CORRUPT_MESSAGE) {
                throw failure;
            }
            return "a copy cannot be saved: " + failure.reason();
        }
    }
}

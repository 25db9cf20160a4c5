package io.mlog.partitions;

import io.mlog.core.replication.FollowerRules;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.records.BatchHeader;
import io.mlog.records.CopiedRun;
import io.mlog.records.GapBatch;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;

/**
 * A partition as the fetcher of a cluster link uses it. A change applies only while the position
 * for which the source was asked is still the present one (R15). Any thread; takes the partition's
 * lock, and never waits for an fsync.
 */
public final class LinkedLog {
    /** A source chooses the size of a hole. This many gap batches cover 2^45 offsets in 1 MB. */
    private static final int MOST_GAP_BATCHES = 1 << 14;

    private final ReplicaState replica;

    LinkedLog(ReplicaState replica) {
        this.replica = replica;
    }

    /** Empty unless this broker leads. */
    public Optional<LinkPosition> position() {
        return asLeader(LinkedLeader::position);
    }

    /**
     * Appends the source's batches unchanged. They must follow each other from the log end on,
     * except that a leading gap batch may begin below it. An incomplete last batch is ignored.
     *
     * @param batches from position to limit, which both stay unchanged
     * @return false if nothing was appended, because {@code expected} is outdated, the partition is
     *     not copying, or too few replicas are in sync
     * @throws MlogException CORRUPT_MESSAGE, DISK_FULL or STORAGE_ERROR; the batches before the
     *     failure stay appended
     */
    public boolean append(LinkPosition expected, ByteBuffer batches) {
        CopiedRun run =
                CopiedRun.check(
                        batches,
                        expected.logEndOffset(),
                        Math.max(0, expected.lastEpoch()),
                        expected.leaderEpoch() - 1);
        ByteBuffer valid = batches.duplicate().limit(run.end());
        boolean current = asLeader(leader -> leader.copy(expected, valid)).orElse(false);
        if (current && run.isRefused()) {
            throw invalid(run.problem());
        }
        return current;
    }

    /**
     * As {@link #append}, for the offsets from the log end to {@code endOffset}, at which the
     * source has no records.
     *
     * @param epoch the source's leader epoch at all of these offsets
     */
    public boolean appendGap(LinkPosition expected, long endOffset, int epoch) {
        long offset = expected.logEndOffset();
        if (endOffset < offset
                || endOffset - offset > (long) MOST_GAP_BATCHES * Integer.MAX_VALUE) {
            throw invalid("the log cannot skip from offset %d to %d".formatted(offset, endOffset));
        }
        int count = (int) ((endOffset - offset + Integer.MAX_VALUE - 1) / Integer.MAX_VALUE);
        ByteBuffer gaps = ByteBuffer.allocate(count * BatchHeader.SIZE);
        for (int at = 0; offset < endOffset; at += BatchHeader.SIZE) {
            int offsets = (int) Math.min(endOffset - offset, Integer.MAX_VALUE);
            GapBatch.put(gaps, at, offset, offsets, epoch);
            offset += offsets;
        }
        return append(expected, gaps);
    }

    /** The number of open transactions; 0 unless this broker leads. */
    public int openTransactions() {
        return asLeader(leader -> leader.openTransactions().size()).orElse(0);
    }

    /** As {@link #append}, with an abort marker for each open transaction, in the last epoch. */
    public boolean abortOpenTransactions(LinkPosition expected) {
        return asLeader(leader -> leader.copyAbortMarkers(expected)).orElse(false);
    }

    /**
     * Deletes the records below the source's log start offset, including those that are appended
     * later. Call it before the appends, so that consumers never see such records.
     *
     * @return false if the leader epoch has changed, or the partition is not copying
     */
    public boolean sourceStartsAt(LinkPosition expected, long offset) {
        return asLeader(leader -> leader.sourceStartsAt(expected, offset)).orElse(false);
    }

    /**
     * The offset from which this log may differ from the source's (R5). If this log lacks the
     * source's epoch, earlier epochs may differ too, and only the log start offset is safe.
     *
     * @param sourceEnd the source's largest epoch at or below this log's last one, and its end
     */
    public long divergence(OffsetAndEpoch sourceEnd) {
        OffsetAndEpoch ownEnd = replica.log().endOffsetOfEpoch(sourceEnd.leaderEpoch());
        long start = replica.tiered().startOffset();
        long offset = FollowerRules.truncationPoint(sourceEnd, ownEnd, start);
        return ownEnd.leaderEpoch() == sourceEnd.leaderEpoch() ? offset : Math.min(offset, start);
    }

    /** Why this leader has not finished a truncation; empty if nothing is known to delay it. */
    public Optional<String> truncationProblem() {
        if (!(replica.link() instanceof LinkView.Truncating)) {
            return Optional.empty();
        }
        if (replica.role() instanceof RebuildingLeader rebuilding) {
            return Optional.of(rebuilding.problem()).filter(problem -> !problem.isEmpty());
        }
        return asLeader(LinkedLeader::untruncated)
                .filter(brokers -> !brokers.isEmpty())
                .map(
                        "the truncation waits for brokers %s; start them, or reassign their replicas"
                                ::formatted);
    }

    private MlogException invalid(String problem) {
        return new MlogException(
                ErrorCode.CORRUPT_MESSAGE,
                "%s rejected a response of its source: %s".formatted(replica.name(), problem));
    }

    private <T> Optional<T> asLeader(Function<LinkedLeader, T> action) {
        replica.lock();
        try {
            return replica.stopped() == null && replica.role() instanceof LeaderReplica leader
                    ? Optional.of(action.apply(leader.linked()))
                    : Optional.empty();
        } catch (MlogException failure) {
            if (replica.log().offlineReason().isPresent()) {
                replica.markOffline(failure);
            }
            throw failure;
        } finally {
            replica.unlock();
            replica.runDeferred();
        }
    }
}

package io.mlog.partitions;

import io.mlog.core.replication.EpochEnd;
import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.HighWatermark;
import io.mlog.core.replication.IdleFetch;
import io.mlog.core.replication.LogComparison;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicId;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.LoopBudget;
import io.mlog.records.RecordsSlice;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionWatchers;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.storage.log.StableReader;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads one replica: for consumers up to the high watermark (R8) or the last stable offset, and for
 * followers up to the log end offset. Both can wait until there is more to read.
 *
 * <p>Any thread. Reads of records take no lock: they read the published role once, and then the
 * log's published segments up to an end offset that was read earlier. They may block on a page that
 * is not in memory. All other methods take the partition's lock, unless their comment says
 * otherwise.
 */
final class ReplicaReader implements FetchSource {
    private static final long RECENT_MS = 5000;
    private static final int TAIL_BYTES = 32 << 10;

    private final ReplicaState replica;

    ReplicaReader(ReplicaState replica) {
        this.replica = replica;
    }

    // ---- consumers

    /**
     * Reads for a consumer, and counts errors.
     *
     * @param budget as for {@link io.mlog.storage.log.PartitionLog#reader}
     */
    PartitionFetched read(
            PartitionFetch request,
            FetchCommand command,
            int maxBytes,
            boolean atLeastOneBatch,
            RemoteWait wait,
            @Nullable LoopBudget budget) {
        PartitionFetched fetched =
                readable(request, command, maxBytes, atLeastOneBatch, wait, budget);
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                && replica.tiered().isOnlyRemote(request.offset())) {
            // Local retention has removed the segment during the read.
            fetched = readable(request, command, maxBytes, atLeastOneBatch, wait, budget);
        }
        if (fetched.error() != ErrorCode.NONE) {
            replica.countRejection(fetched.error(), String.valueOf(fetched.message()));
            if (fetched.error() == ErrorCode.STORAGE_ERROR
                    && replica.log().isCorrupt()
                    && replica.stopped() == null) {
                // The fetch waits for the repair, as it does after a failed download.
                wait.missed(new RemoteTier.Read.Failed(String.valueOf(fetched.message())));
            }
        }
        return fetched;
    }

    private PartitionFetched readable(
            PartitionFetch request,
            FetchCommand command,
            int maxBytes,
            boolean atLeastOneBatch,
            RemoteWait wait,
            @Nullable LoopBudget budget) {
        PartitionFetched rejection = validateFetch(request, command.allowFollower());
        if (rejection != null) {
            return rejection;
        }
        boolean committed = command.isolation() == Isolation.READ_COMMITTED;
        long limit = committed ? replica.stableEnd() : replica.readableEnd();
        if (request.offset() >= limit || (maxBytes <= 0 && !atLeastOneBatch)) {
            return found(RecordsSlice.EMPTY);
        }
        if (request.offset() < replica.log().logStartOffset()
                && replica.tiered().isOnlyRemote(request.offset())) {
            return readRemote(request.offset(), maxBytes, atLeastOneBatch, committed, wait);
        }
        return committed
                ? readStable(request.offset(), maxBytes, limit, atLeastOneBatch, budget)
                : read(request.offset(), maxBytes, limit, atLeastOneBatch, budget);
    }

    private PartitionFetched readRemote(
            long offset,
            int maxBytes,
            boolean atLeastOneBatch,
            boolean committed,
            RemoteWait wait) {
        return switch (replica.tiered().read(offset, maxBytes, atLeastOneBatch)) {
            case RemoteTier.Read.Ready ready ->
                    found(ready.records(), committed ? ready.aborted() : List.of());
            case RemoteTier.Read.Pending pending -> {
                wait.missed(pending);
                yield found(RecordsSlice.EMPTY);
            }
            case RemoteTier.Read.Failed failed -> {
                wait.missed(failed);
                yield remoteFailure(offset, failed.problem());
            }
        };
    }

    /** A retriable error. OFFSET_OUT_OF_RANGE would make consumers reset their offsets. */
    PartitionFetched remoteFailure(long offset, String problem) {
        replica.tiered().readFailed(offset, problem);
        return failed(
                ErrorCode.STORAGE_ERROR,
                "offset %d of %s cannot be read from the remote store at present: %s"
                        .formatted(offset, replica.name(), problem));
    }

    /**
     * Whether the aborted transactions from {@code offset} on are known without the disk. Takes no
     * lock.
     */
    boolean areTransactionsLoaded(long offset) {
        return replica.log().stable().isAtHand(offset, replica.firstTransactional());
    }

    /**
     * Whether only a few bytes follow the offset, and the high watermark has advanced recently.
     * Takes no lock.
     */
    boolean isInRecentTail(long offset, long nowMs) {
        return replica.advancedMs() >= nowMs - RECENT_MS
                && replica.log().estimateBytesFrom(offset) <= TAIL_BYTES;
    }

    /** Loads the aborted transactions from {@code offset} on. Blocks on the disk; takes no lock. */
    void loadTransactions(long offset) {
        try {
            replica.log().stable().load(offset, replica.firstTransactional());
        } catch (MlogException unreadable) {
            // The read that needs them fails in the same way, and returns the error to the
            // consumer.
        }
    }

    private @Nullable PartitionFetched validateFetch(
            PartitionFetch request, boolean allowFollower) {
        ReplicaState.Stopped why = replica.stopped();
        if (why != null) {
            return rejected(why.error(), why.message());
        }
        Role role = replica.role();
        if (!request.topicId().equals(TopicId.ZERO)
                && !request.topicId().equals(replica.topicId())) {
            return rejected(
                    ErrorCode.UNKNOWN_TOPIC_ID,
                    "the topic ID of %s on this broker is %s, not %s"
                            .formatted(replica.name(), replica.topicId(), request.topicId()));
        }
        int epoch = request.currentLeaderEpoch();
        if (epoch != PartitionFetch.NO_EPOCH && epoch != role.leaderEpoch()) {
            return otherEpoch(role, epoch);
        }
        boolean leads = role instanceof LeaderReplica;
        if (!leads && !allowFollower) {
            return notLeader();
        }
        if (!leads && !replica.isInSyncOrEligible()) {
            // It may still have records whose deletion was acknowledged without it (R13).
            return rejected(
                    ErrorCode.NOT_LEADER,
                    "this replica of %s is not in the ISR; read from the leader"
                            .formatted(replica.name()));
        }
        long start = replica.tiered().startOffset();
        long end = replica.log().logEndOffset();
        if (request.offset() > end && mayStillCopy(request)) {
            // OFFSET_OUT_OF_RANGE would make a consumer that has switched to this cluster early
            // reset its offset.
            return rejected(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the link has copied %s only up to offset %d, not %d; retry"
                            .formatted(replica.name(), end, request.offset()));
        }
        if (leads && request.lastFetchedEpoch() >= 0 && request.offset() >= start) {
            return divergence(request, role.leaderEpoch(), end);
        }
        if (request.offset() >= start && request.offset() <= end) {
            return null;
        }
        if (leads) {
            return outOfRange(request.offset(), start, end);
        }
        return rejected(
                request.offset() < start ? ErrorCode.NOT_LEADER : ErrorCode.OFFSET_NOT_AVAILABLE,
                "this follower's replica of %s has offsets %d to %d, not %d; read from the leader"
                        .formatted(replica.name(), start, end, request.offset()));
    }

    /**
     * Whether a cluster link may still copy records from its source up to the client's position.
     */
    private boolean mayStillCopy(PartitionFetch request) {
        int last = request.lastFetchedEpoch();
        return replica.link().followsSource() && (last < 0 || last >= replica.log().latestEpoch());
    }

    /**
     * Compares the client's last epoch with the log (KIP-595); null if they agree.
     *
     * @param end the log end, read before the epochs so that they cover it without the lock
     */
    private @Nullable PartitionFetched divergence(
            PartitionFetch request, int leaderEpoch, long end) {
        int last = request.lastFetchedEpoch();
        OffsetAndEpoch own =
                EpochEnd.onLeader(
                        last,
                        replica.log().endOffsetOfEpoch(last),
                        replica.log().firstEpoch(),
                        leaderEpoch,
                        end);
        if (own.equals(EpochEnd.NONE)) {
            return failed(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "last fetched epoch %d is newer than %d, the leader epoch of %s"
                            .formatted(last, leaderEpoch, replica.name()));
        }
        OffsetAndEpoch common = new OffsetAndEpoch(Math.min(own.offset(), end), own.leaderEpoch());
        return common.leaderEpoch() < last || common.offset() < request.offset()
                ? emptyResponse(ErrorCode.NONE, null, Optional.of(common))
                : null;
    }

    /**
     * A number that rises with every change a consumer may wait for: take it before a read, and
     * pass it to {@link #watch}.
     */
    long changes() {
        return watchers().changes();
    }

    /** Takes no lock. */
    PartitionWatchers watchers() {
        return replica.watchers();
    }

    /**
     * Registers {@code fetch} to be called once when there is more to read, or when this replica
     * stops serving.
     *
     * @param seen value of {@link #changes} before the read that found too little
     * @return false when there was a change since; the fetch is then not registered
     */
    boolean watch(AdvanceListener fetch, long seen) {
        replica.lock();
        try {
            boolean waits = replica.stopped() == null && changes() == seen;
            if (waits) {
                replica.consumers().add(fetch);
            }
            return waits;
        } finally {
            replica.unlock();
        }
    }

    /** Removes a consumer's waiting fetch. */
    void unwatch(AdvanceListener fetch) {
        replica.lock();
        try {
            replica.consumers().remove(fetch);
        } finally {
            replica.unlock();
        }
    }

    /**
     * The offset that the next committed record will have, or the last stable offset, when this
     * broker leads. Takes no lock.
     *
     * @throws MlogException NOT_LEADER; OFFSET_NOT_AVAILABLE soon after an election (R8)
     */
    long latestOffset(Isolation isolation) {
        replica.requireLeader();
        long highWatermark = replica.publishedHighWatermark();
        if (highWatermark == HighWatermark.UNKNOWN) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the high watermark of %s is not known yet in leader epoch %d: the ISR has not replicated all records of the previous leader; retry"
                            .formatted(replica.name(), replica.role().leaderEpoch()));
        }
        return isolation == Isolation.READ_COMMITTED
                ? Math.min(highWatermark, replica.stableEnd())
                : highWatermark;
    }

    /**
     * The end offset of a leader epoch (KIP-320). Takes the lock, since the epochs and the log end
     * must belong to the same moment.
     *
     * @param currentLeaderEpoch the epoch that the client believes to be the present one, or none
     * @throws MlogException when this broker does not lead in that epoch
     */
    OffsetAndEpoch endOfEpoch(int currentLeaderEpoch, int leaderEpoch) {
        replica.lock();
        try {
            int now = replica.role().leaderEpoch();
            PartitionFetched rejection =
                    wrongLeadership(
                            currentLeaderEpoch == PartitionFetch.NO_EPOCH
                                    ? now
                                    : currentLeaderEpoch);
            if (rejection != null) {
                throw new MlogException(
                        rejection.error(), Objects.requireNonNullElse(rejection.message(), ""));
            }
            return EpochEnd.onLeader(
                    leaderEpoch,
                    replica.log().endOffsetOfEpoch(leaderEpoch),
                    replica.log().firstEpoch(),
                    now,
                    replica.log().logEndOffset());
        } finally {
            replica.unlock();
        }
    }

    // ---- followers

    @Override
    public @Nullable PartitionFetched acknowledge(
            ReplicaIdentity follower, ReplicaFetchPartition request) {
        PartitionFetched rejection;
        replica.lock();
        try {
            rejection = wrongLeadership(request.leaderEpoch());
            if (rejection == null && replica.role() instanceof LeaderReplica leader) {
                rejection = acknowledge(leader, follower, request);
            }
        } finally {
            replica.unlock();
        }
        replica.runDeferred();
        return rejection;
    }

    private @Nullable PartitionFetched acknowledge(
            LeaderReplica leader, ReplicaIdentity follower, ReplicaFetchPartition request) {
        if (!leader.replicas().contains(follower.brokerId())) {
            return rejected(
                    ErrorCode.REPLICA_NOT_AVAILABLE,
                    "broker %d is not a replica of %s; the replicas are %s"
                            .formatted(follower.brokerId(), replica.name(), leader.replicas()));
        }
        return switch (leader.acknowledge(follower, request)) {
            case LogComparison.Agrees() -> null;
            case LogComparison.Diverged(OffsetAndEpoch end) ->
                    emptyResponse(ErrorCode.NONE, null, Optional.of(end));
            case LogComparison.OutOfRange() ->
                    notInLocalLog(
                            "offset %d after leader epoch %d is not in the log of %s, which has offsets %d to %d"
                                    .formatted(
                                            request.fetchOffset(),
                                            request.lastFetchedEpoch(),
                                            replica.name(),
                                            replica.log().logStartOffset(),
                                            replica.log().logEndOffset()));
        };
    }

    @Override
    public @Nullable IdleFetch idleFetch(ReplicaIdentity follower, FetchHeartbeat heartbeat) {
        replica.lock();
        try {
            return replica.role() instanceof LeaderReplica leader
                    ? leader.idleFetch(follower, heartbeat)
                    : null;
        } finally {
            replica.unlock();
        }
    }

    /** Reads for a follower, at most {@code maxRecords} records; the first batch may have more. */
    @Override
    public PartitionFetched readForReplica(
            ReplicaFetchPartition request, int maxRecords, int maxBytes, boolean atLeastOneBatch) {
        PartitionFetched rejection = wrongLeadership(request.leaderEpoch());
        if (rejection != null) {
            return rejection;
        }
        long offset = request.fetchOffset();
        long start = replica.log().logStartOffset();
        long end = replica.log().logEndOffset();
        if (offset < start || offset > end) {
            return notInLocalLog(rangeMessage(offset, start, end));
        }
        long limit = Math.min(end, offset + maxRecords);
        PartitionFetched limited = read(offset, maxBytes, limit, atLeastOneBatch);
        if (limited.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return notInLocalLog(String.valueOf(limited.message()));
        }
        if (limit == end || limited.message() != null || limited.records().sizeBytes() > 0) {
            return limited;
        }
        PartitionFetched first = read(offset, 0, end, true);
        if (atLeastOneBatch || first.records().sizeBytes() <= maxBytes) {
            return first;
        }
        first.records().release();
        return found(RecordsSlice.EMPTY);
    }

    @Override
    public boolean watchForReplica(
            AdvanceListener fetch,
            int leaderEpoch,
            long seenLogStart,
            long seenLogEnd,
            long sentHighWatermark) {
        replica.lock();
        try {
            boolean waits =
                    wrongLeadership(leaderEpoch) == null
                            && replica.tiered().startOffset() <= seenLogStart
                            && replica.log().logEndOffset() <= seenLogEnd
                            && replica.publishedHighWatermark() <= sentHighWatermark;
            if (waits && replica.role() instanceof LeaderReplica leader) {
                leader.followerFetches().add(fetch, seenLogEnd, sentHighWatermark);
            }
            return waits;
        } finally {
            replica.unlock();
        }
    }

    @Override
    public void unwatchForReplica(AdvanceListener fetch) {
        replica.lock();
        try {
            if (replica.role() instanceof LeaderReplica leader) {
                leader.followerFetches().remove(fetch);
            }
        } finally {
            replica.unlock();
        }
    }

    /** The error if this broker does not lead in that epoch (R7); null if it does. */
    private @Nullable PartitionFetched wrongLeadership(int leaderEpoch) {
        ReplicaState.Stopped why = replica.stopped();
        if (why != null) {
            return rejected(why.error(), why.message());
        }
        Role role = replica.role();
        if (leaderEpoch != role.leaderEpoch()) {
            return otherEpoch(role, leaderEpoch);
        }
        return role instanceof LeaderReplica ? null : notLeader();
    }

    // ---- responses

    private PartitionFetched read(long offset, int maxBytes, long limit, boolean atLeastOneBatch) {
        return read(offset, maxBytes, limit, atLeastOneBatch, null);
    }

    private PartitionFetched read(
            long offset,
            int maxBytes,
            long limit,
            boolean atLeastOneBatch,
            @Nullable LoopBudget budget) {
        try {
            return found(
                    replica.log().reader(budget).read(offset, maxBytes, limit, atLeastOneBatch));
        } catch (MlogException rejection) {
            return failed(replica.repair().consumerError(rejection.code()), rejection.reason());
        }
    }

    private PartitionFetched readStable(
            long offset,
            int maxBytes,
            long limit,
            boolean atLeastOneBatch,
            @Nullable LoopBudget budget) {
        try {
            StableReader.Read read =
                    replica.log()
                            .stable()
                            .within(budget)
                            .read(
                                    offset,
                                    maxBytes,
                                    limit,
                                    atLeastOneBatch,
                                    replica.firstTransactional());
            return found(read.records(), read.aborted());
        } catch (MlogException rejection) {
            return failed(replica.repair().consumerError(rejection.code()), rejection.reason());
        }
    }

    private PartitionFetched found(RecordsSlice records) {
        return found(records, List.of());
    }

    private PartitionFetched found(RecordsSlice records, List<AbortedTransaction> aborted) {
        long highWatermark = replica.publishedHighWatermark();
        return new PartitionFetched(
                replica.name(),
                ErrorCode.NONE,
                null,
                highWatermark,
                Math.min(highWatermark, replica.stableEnd()),
                replica.tiered().startOffset(),
                Optional.empty(),
                records,
                aborted);
    }

    private PartitionFetched outOfRange(long offset, long start, long end) {
        return failed(ErrorCode.OFFSET_OUT_OF_RANGE, rangeMessage(offset, start, end));
    }

    private String rangeMessage(long offset, long start, long end) {
        return "offset %d of %s is out of range: the log has offsets %d to %d"
                .formatted(offset, replica.name(), start, end);
    }

    /**
     * Followers replicate only the local log, so this error carries the local log start offset
     * instead of the partition's log start offset.
     */
    private PartitionFetched notInLocalLog(String message) {
        long highWatermark = replica.publishedHighWatermark();
        return new PartitionFetched(
                replica.name(),
                ErrorCode.OFFSET_OUT_OF_RANGE,
                message,
                highWatermark,
                Math.min(highWatermark, replica.stableEnd()),
                replica.log().logStartOffset(),
                Optional.empty(),
                RecordsSlice.EMPTY,
                List.of());
    }

    private PartitionFetched failed(ErrorCode error, String message) {
        return emptyResponse(error, message, Optional.empty());
    }

    private PartitionFetched emptyResponse(
            ErrorCode error, @Nullable String message, Optional<OffsetAndEpoch> divergence) {
        long highWatermark = replica.publishedHighWatermark();
        return new PartitionFetched(
                replica.name(),
                error,
                message,
                highWatermark,
                Math.min(highWatermark, replica.stableEnd()),
                replica.tiered().startOffset(),
                divergence,
                RecordsSlice.EMPTY,
                List.of());
    }

    private PartitionFetched notLeader() {
        return rejected(ErrorCode.NOT_LEADER, replica.notLeading());
    }

    private PartitionFetched otherEpoch(Role role, int requestedEpoch) {
        boolean older = requestedEpoch < role.leaderEpoch();
        return rejected(
                older ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH,
                "leader epoch %d of the request is %s than %d, the epoch of %s on this broker"
                        .formatted(
                                requestedEpoch,
                                older ? "older" : "newer",
                                role.leaderEpoch(),
                                replica.name()));
    }

    private PartitionFetched rejected(ErrorCode error, String message) {
        return PartitionFetched.refused(replica.name(), error, message);
    }
}

package io.mlog.core.replication;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that a leader keeps for one follower during a leader epoch. Owned by {@link
 * LeaderState}.
 *
 * <p>The maximal ISR consists of the committed ISR, the members proposed in the current partition
 * epoch, and the former ISR members that are still eligible.
 */
final class FollowerProgress {
    /**
     * The fetch offset of a follower that has not fetched in this leader epoch and broker
     * incarnation.
     */
    static final long UNSEEN = -1;

    /** The broker epoch of a follower whose broker is not live, and so may not be in the ISR. */
    static final long NO_BROKER_EPOCH = -1;

    /**
     * A follower that receives responses fetches at least every 500 ms. One that receives none
     * reconnects after 3 s or more, and repeats its offset.
     */
    private static final long RECONNECT_GAP_MS = 2500;

    private final int brokerId;
    private long brokerEpoch = NO_BROKER_EPOCH;
    private boolean committed;
    private boolean eligible;
    private boolean proposed;
    private boolean inLastProposal;
    private long fetchOffset = UNSEEN;
    private long logStartOffset;
    private long lastFetchLeaderLogEndOffset = Long.MAX_VALUE;
    private long lastCaughtUpMs;
    private long lastHeardMs;
    private long lastRequestMs;

    /** When the follower last made progress, or had all records. */
    private long lastProgressMs;

    private @Nullable IdleFetch idle;

    /** The last renewal of {@link #idle} that was counted, by the wall clock. */
    private long countedRenewalMs;

    FollowerProgress(int brokerId, long nowMs) {
        this.brokerId = brokerId;
        this.lastCaughtUpMs = nowMs;
        this.lastHeardMs = nowMs;
        this.lastProgressMs = nowMs;
    }

    int brokerId() {
        return brokerId;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /** The log start offset that the follower has reported as durable; 0 before its first fetch. */
    long logStartOffset() {
        return logStartOffset;
    }

    void logStartOffset(long reported) {
        logStartOffset = reported;
    }

    boolean committed() {
        return committed;
    }

    boolean inMaximalIsr() {
        return committed || proposed || eligible;
    }

    /** Whether the follower is neither in the committed ISR nor proposed for it. */
    boolean isOut() {
        return !committed && !proposed;
    }

    boolean inLastProposal() {
        return inLastProposal;
    }

    IsrMember member() {
        return new IsrMember(brokerId, brokerEpoch);
    }

    /**
     * Resets the progress if the broker has a new incarnation, because the progress of one
     * incarnation says nothing about the log of another.
     */
    void updateBrokerEpoch(long currentEpoch, long nowMs) {
        if (currentEpoch != brokerEpoch) {
            brokerEpoch = currentEpoch;
            idle = null;
            fetchOffset = UNSEEN;
            logStartOffset = 0;
            lastFetchLeaderLogEndOffset = Long.MAX_VALUE;
            lastCaughtUpMs = nowMs;
            lastHeardMs = nowMs;
            lastProgressMs = nowMs;
        }
    }

    boolean isLive(long epoch) {
        return brokerEpoch != NO_BROKER_EPOCH && brokerEpoch == epoch;
    }

    /**
     * Applies an image with a higher partition epoch, which ends all proposals of earlier epochs.
     */
    void committed(boolean isMember, boolean isEligible) {
        committed = isMember;
        eligible = isEligible;
        proposed = false;
        inLastProposal = false;
    }

    void proposed(boolean isMember) {
        proposed |= isMember;
        inLastProposal = isMember;
    }

    void fetched(long offset, long logEndOffset, long lagRecords, long nowMs) {
        endIdle();
        idle = null;
        if (offset > fetchOffset) {
            lastProgressMs = nowMs;
        }
        if (offset != fetchOffset || nowMs - lastRequestMs < RECONNECT_GAP_MS) {
            lastHeardMs = nowMs;
        }
        lastRequestMs = nowMs;
        fetchOffset = offset;
        if (offset >= logEndOffset - lagRecords || offset >= lastFetchLeaderLogEndOffset) {
            lastCaughtUpMs = nowMs;
        }
        lastFetchLeaderLogEndOffset = logEndOffset;
    }

    IdleFetch beginIdle(FetchHeartbeat heartbeat, Runnable ended) {
        endIdle();
        countedRenewalMs = heartbeat.renewedMs();
        idle = new IdleFetch(heartbeat, ended);
        return idle;
    }

    /**
     * Whether the follower needs no ticks: its broker is fenced, or a live session keeps renewing
     * its idle fetch.
     */
    boolean isIdle(Predicate<FetchHeartbeat> alive) {
        return brokerEpoch == NO_BROKER_EPOCH
                || (idle != null && !idle.hasEnded() && alive.test(idle.heartbeat()));
    }

    /** Ends the idle fetch, so that the session reports its next renewal as a full fetch. */
    void endIdle() {
        if (idle != null) {
            idle.end();
        }
    }

    /**
     * Counts a renewal of the idle fetch as a fetch, if there was one since the last call, {@code
     * elapsedMs} ago.
     */
    void countRenewal(long wallMs, long elapsedMs, long nowMs) {
        long renewedMs = idle == null ? countedRenewalMs : idle.renewedMs();
        if (renewedMs != countedRenewalMs) {
            countedRenewalMs = renewedMs;
            lastHeardMs = nowMs - Math.clamp(wallMs - renewedMs, 0, elapsedMs);
            lastRequestMs = lastHeardMs;
            lastCaughtUpMs = lastHeardMs;
            lastProgressMs = Math.max(lastProgressMs, lastHeardMs);
        }
    }

    /** Whether the follower is in the ISR and its broker is live, according to the metadata. */
    boolean isLiveMember() {
        return committed && brokerEpoch != NO_BROKER_EPOCH;
    }

    /** The time since the follower's last request, ignoring retries after a timeout. */
    long silentMs(long nowMs) {
        return nowMs - lastHeardMs;
    }

    /** Restarts the lag time of a follower that is about to join the ISR. */
    void joins(long nowMs) {
        lastCaughtUpMs = nowMs;
    }

    long sinceCaughtUpMs(long nowMs) {
        return nowMs - lastCaughtUpMs;
    }

    /**
     * Resets the stall timer if the follower has reached {@code safeOffset}, the offset below which
     * the leader's own log has the configured durability.
     */
    void updateProgress(long safeOffset, long nowMs) {
        if (hasReached(safeOffset)) {
            lastProgressMs = nowMs;
        }
    }

    /** Whether the follower lacks records and makes no progress, as when it cannot write. */
    private boolean isStalled(IsrLimits limits, long nowMs) {
        return nowMs - lastProgressMs > limits.standstillMs();
    }

    /** Whether the follower has all records below {@code offset}. */
    boolean hasReached(long offset) {
        return fetchOffset != UNSEEN && fetchOffset >= offset;
    }

    /** Whether the follower should be in the ISR. */
    boolean qualifiesForIsr(long joinOffset, long joinLogStart, IsrLimits limits, long nowMs) {
        boolean keepsUp = nowMs - lastCaughtUpMs <= limits.lagTimeMs() && !isStalled(limits, nowMs);
        return brokerEpoch != NO_BROKER_EPOCH
                && keepsUp
                && (committed || (hasReached(joinOffset) && logStartOffset >= joinLogStart));
    }

    /**
     * Whether a lagging follower may stay in the ISR if too few members would remain without it. It
     * may while it makes progress, because the records that wait for it will then be committed.
     */
    boolean catchesUp(long safeOffset, IsrLimits limits, long nowMs) {
        return committed
                && brokerEpoch != NO_BROKER_EPOCH
                && fetchOffset != UNSEEN
                && fetchOffset < safeOffset
                && !isStalled(limits, nowMs);
    }
}

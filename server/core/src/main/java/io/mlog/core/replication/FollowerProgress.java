package io.mlog.core.replication;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A leader's knowledge of one follower in its epoch. Owned by {@link LeaderState}.
 *
 * <p>The maximal ISR consists of the committed ISR, the members proposed on the present partition
 * epoch, and the replicas that were in sync and are still eligible.
 */
final class FollowerProgress {
    /** In place of a fetch offset: the follower has not fetched in this epoch and boot. */
    static final long UNSEEN = -1;

    /** In place of a boot epoch: the broker may not be in sync now. */
    static final long NO_BOOT = -1;

    /**
     * A follower that receives responses fetches at least every 500 ms. One that receives none
     * reconnects after 3 s or more, and repeats its offset.
     */
    private static final long RECONNECT_GAP_MS = 2500;

    private final int brokerId;
    private long bootEpoch = NO_BOOT;
    private boolean committed;
    private boolean eligible;
    private boolean proposed;
    private boolean inLastProposal;
    private long fetchOffset = UNSEEN;
    private long logStartOffset;
    private long seenLogEnd = Long.MAX_VALUE;
    private long lastCurrentMs;
    private long lastHeardMs;
    private long lastRequestMs;

    /** When the follower last made progress, or lacked nothing. */
    private long lastMovedMs;

    private @Nullable IdleFetch idle;

    /** The last renewal of {@link #idle} that was counted, by the wall clock. */
    private long countedRenewalMs;

    FollowerProgress(int brokerId, long nowMs) {
        this.brokerId = brokerId;
        this.lastCurrentMs = nowMs;
        this.lastHeardMs = nowMs;
        this.lastMovedMs = nowMs;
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

    /** Whether the follower is neither in sync nor proposed to be. */
    boolean isOut() {
        return !committed && !proposed;
    }

    boolean inLastProposal() {
        return inLastProposal;
    }

    IsrMember member() {
        return new IsrMember(brokerId, bootEpoch);
    }

    /** Resets the progress for a new boot: it says nothing about the log of another boot. */
    void boot(long present, long nowMs) {
        if (present != bootEpoch) {
            bootEpoch = present;
            idle = null;
            fetchOffset = UNSEEN;
            logStartOffset = 0;
            seenLogEnd = Long.MAX_VALUE;
            lastCurrentMs = nowMs;
            lastHeardMs = nowMs;
            lastMovedMs = nowMs;
        }
    }

    boolean isLive(long boot) {
        return bootEpoch != NO_BOOT && bootEpoch == boot;
    }

    /**
     * Takes an image with a higher partition epoch, which ends all proposals made on the earlier
     * one.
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
            lastMovedMs = nowMs;
        }
        if (offset != fetchOffset || nowMs - lastRequestMs < RECONNECT_GAP_MS) {
            lastHeardMs = nowMs;
        }
        lastRequestMs = nowMs;
        fetchOffset = offset;
        if (offset >= logEndOffset - lagRecords || offset >= seenLogEnd) {
            lastCurrentMs = nowMs;
        }
        seenLogEnd = logEndOffset;
    }

    IdleFetch beginIdle(FetchHeartbeat heartbeat, Runnable ended) {
        endIdle();
        countedRenewalMs = heartbeat.renewedMs();
        idle = new IdleFetch(heartbeat, ended);
        return idle;
    }

    /** Whether time changes nothing: the broker is fenced, or an alive session renews its fetch. */
    boolean rests(Predicate<FetchHeartbeat> alive) {
        return bootEpoch == NO_BOOT
                || (idle != null && !idle.hasEnded() && alive.test(idle.heartbeat()));
    }

    /** Makes the session report its next renewal in full. */
    void endIdle() {
        if (idle != null) {
            idle.end();
        }
    }

    /** Counts a renewal since the last call, which was {@code elapsedMs} ago. */
    void countRenewal(long wallMs, long elapsedMs, long nowMs) {
        long renewedMs = idle == null ? countedRenewalMs : idle.renewedMs();
        if (renewedMs != countedRenewalMs) {
            countedRenewalMs = renewedMs;
            lastHeardMs = nowMs - Math.clamp(wallMs - renewedMs, 0, elapsedMs);
            lastRequestMs = lastHeardMs;
            lastCurrentMs = lastHeardMs;
            lastMovedMs = Math.max(lastMovedMs, lastHeardMs);
        }
    }

    /** Whether the follower is in sync and alive, as far as the metadata knows. */
    boolean isLiveMember() {
        return committed && bootEpoch != NO_BOOT;
    }

    /** Time since the follower's last request, without those that it repeats after a timeout. */
    long silentMs(long nowMs) {
        return nowMs - lastHeardMs;
    }

    /** The follower is about to join: from now on it has the lag time to show that it keeps up. */
    void joins(long nowMs) {
        lastCurrentMs = nowMs;
    }

    long sinceCurrentMs(long nowMs) {
        return nowMs - lastCurrentMs;
    }

    /** Updates the progress; the leader has everything below {@code safeOffset}. */
    void looked(long safeOffset, long nowMs) {
        if (hasReached(safeOffset)) {
            lastMovedMs = nowMs;
        }
    }

    /** Whether the follower lacks records and makes no progress, as when it cannot write. */
    private boolean standsStill(IsrLimits limits, long nowMs) {
        return nowMs - lastMovedMs > limits.standstillMs();
    }

    /** Whether the follower has everything below {@code offset}. */
    boolean hasReached(long offset) {
        return fetchOffset != UNSEEN && fetchOffset >= offset;
    }

    /** Whether the follower should be in the ISR. */
    boolean deserves(long joinOffset, long joinLogStart, IsrLimits limits, long nowMs) {
        boolean keepsUp =
                nowMs - lastCurrentMs <= limits.lagTimeMs() && !standsStill(limits, nowMs);
        return bootEpoch != NO_BOOT
                && keepsUp
                && (committed || (hasReached(joinOffset) && logStartOffset >= joinLogStart));
    }

    /**
     * Whether a follower that is behind may stay when too few members would be left without it: it
     * makes progress, so the records that wait for it do get committed.
     */
    boolean catchesUp(long safeOffset, IsrLimits limits, long nowMs) {
        return committed
                && bootEpoch != NO_BOOT
                && fetchOffset != UNSEEN
                && fetchOffset < safeOffset
                && !standsStill(limits, nowMs);
    }
}

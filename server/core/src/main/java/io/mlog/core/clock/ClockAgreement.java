package io.mlog.core.clock;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Decides the time for deletions by age, so that no single clock deletes anything. Immutable.
 *
 * <pre>
 * known clocks         confirmed time
 * a majority           the time that a majority has reached; of two clocks, the earlier one
 * fewer, at least two  the earliest of them
 * only the own one     none, while the other brokers have not responded
 * no other can exist   the own clock, but a jump ahead only after {@link #JUMP_DELAY_MS}
 * </pre>
 *
 * <p>A broker uses its own clock unless that is more than {@link #TOLERANCE_MS} ahead of the
 * confirmed time. A slow clock is never advanced for deletions, because it has dated the files.
 *
 * <p>Until a peer's clock is known, data is dated without a step back of the own clock. That ends
 * after {@link #JUMP_DELAY_MS}, because the step may have corrected a fast clock.
 *
 * <p>Clocks are kept as offsets from this broker's monotonic clock, {@code uptimeMs}. A reading of
 * a peer therefore stays usable while that peer is offline, and a jump of the own clock is noticed
 * by the first call that sees it.
 */
public final class ClockAgreement {
    /** Clocks that differ by no more than this agree. */
    public static final long TOLERANCE_MS = 5 * 60_000;

    /** How long a broker without peers ignores a jump of its clock. */
    public static final long JUMP_DELAY_MS = 60 * 60_000;

    /** In ascending order. */
    private final long[] peerOffsetsMs;

    /** How many clocks, including the own one, confirm a time; 1 for a broker without peers. */
    private final int quorum;

    /** For deletions, which follow a step back at once. */
    private final Own own;

    /** For dating. A jump in either direction waits, so a fast clock's return is no step back. */
    private final Own steady;

    /** Null until the broker has dated data by a clock that may be slow. */
    private final @Nullable Slow slow;

    /** How the own clock compares with the evidence. */
    public sealed interface Status {
        /** The own clock is used. */
        record Agreed() implements Status {}

        /** No other broker has reported its clock yet. */
        record Unknown() implements Status {}

        /**
         * The clock of a broker without peers has jumped, and is not used yet.
         *
         * @param aheadMs negative if the clock has stepped back
         */
        record Jumped(long aheadMs, long remainingMs) implements Status {}

        /**
         * The own clock differs from those of other brokers.
         *
         * @param aheadMs negative if the own clock is behind
         * @param outvoted whether a majority says so; otherwise either side may be wrong
         */
        record Skewed(long aheadMs, boolean outvoted) implements Status {}
    }

    /** The lowest offset that has dated data while it was in doubt, and when one last did. */
    private record Slow(long offsetMs, long lastUsedMs) {}

    /** The own clock's accepted offset, and the offset that it has had since {@code sinceMs}. */
    private record Own(long acceptedMs, long latestMs, long sinceMs) {
        Own next(long offsetMs, long uptimeMs) {
            return next(offsetMs, uptimeMs, offsetMs - latestMs, offsetMs - acceptedMs);
        }

        Own nextSteady(long offsetMs, long uptimeMs) {
            return next(
                    offsetMs,
                    uptimeMs,
                    Math.abs(offsetMs - latestMs),
                    Math.abs(offsetMs - acceptedMs));
        }

        private Own next(long offsetMs, long uptimeMs, long stepMs, long errorMs) {
            long jumpedMs = stepMs > TOLERANCE_MS ? uptimeMs : sinceMs;
            boolean accepted = errorMs <= TOLERANCE_MS || uptimeMs - jumpedMs >= JUMP_DELAY_MS;
            return accepted
                    ? new Own(offsetMs, offsetMs, uptimeMs)
                    : new Own(acceptedMs, offsetMs, jumpedMs);
        }

        Status.Jumped jump(long uptimeMs) {
            return new Status.Jumped(latestMs - acceptedMs, sinceMs + JUMP_DELAY_MS - uptimeMs);
        }
    }

    private ClockAgreement(
            long[] peerOffsetsMs, int quorum, Own own, Own steady, @Nullable Slow slow) {
        this.peerOffsetsMs = peerOffsetsMs;
        this.quorum = quorum;
        this.own = own;
        this.steady = steady;
        this.slow = slow;
    }

    /** The state of a broker that has just started, and does not know its peers yet. */
    public static ClockAgreement start(long wallMs, long uptimeMs) {
        long offsetMs = wallMs - uptimeMs;
        Own own = new Own(offsetMs, offsetMs, uptimeMs);
        return new ClockAgreement(new long[0], 2, own, own, null);
    }

    /**
     * Takes the present readings. Peers that are too old to report their clocks are left out.
     *
     * @param offsetsMs for each peer, the time that it reported minus the uptime at that moment
     * @param silentPeers how many peers have not responded since this broker started
     */
    public ClockAgreement next(
            long wallMs, long uptimeMs, Collection<Long> offsetsMs, int silentPeers) {
        int known = offsetsMs.size() + 1;
        int majority = (known + silentPeers) / 2 + 1;
        // A broker that joins a single one and never responds must not pause its deletions.
        boolean alone = known == 1 && (silentPeers == 0 || isAlone());
        return new ClockAgreement(
                        offsetsMs.stream().mapToLong(Long::longValue).sorted().toArray(),
                        alone ? 1 : Math.max(2, Math.min(majority, known)),
                        own.next(wallMs - uptimeMs, uptimeMs),
                        steady.nextSteady(wallMs - uptimeMs, uptimeMs),
                        slow)
                .notingSlow(wallMs, uptimeMs);
    }

    private ClockAgreement notingSlow(long wallMs, long uptimeMs) {
        long datingMs = datingMs(wallMs, uptimeMs);
        if (stampMs(wallMs, uptimeMs) <= datingMs + TOLERANCE_MS) {
            return this;
        }
        long offsetMs =
                Math.min(datingMs - uptimeMs, slow == null ? Long.MAX_VALUE : slow.offsetMs);
        return new ClockAgreement(peerOffsetsMs, quorum, own, steady, new Slow(offsetMs, uptimeMs));
    }

    /** The time for deletions by age; 0 while it is unknown. */
    public long deletionMs(long wallMs, long uptimeMs) {
        if (isUnknown()) {
            return 0;
        }
        long confirmedMs = uptimeMs + (isAlone() ? own.acceptedMs : reachedMs(wallMs - uptimeMs));
        return wallMs > confirmedMs + TOLERANCE_MS ? confirmedMs : wallMs;
    }

    /**
     * The same for state that {@link #datingMs} has dated, and that is kept for {@code
     * retentionMs}. If no majority decides, that state gets the time of a slow clock. The later
     * clock is no alternative, because the coordinators' timeouts use the same time. So the state
     * keeps aging by the slow clock after its correction, until the last of it has expired.
     */
    public long deletionMs(long wallMs, long uptimeMs, long retentionMs) {
        long deletionMs = deletionMs(wallMs, uptimeMs);
        return slow != null && uptimeMs - slow.lastUsedMs <= retentionMs
                ? Math.min(deletionMs, uptimeMs + slow.offsetMs)
                : deletionMs;
    }

    /**
     * The time with which the broker dates what expires later. An outvoted clock is held within the
     * tolerance, so that the data does not look old once that clock is corrected.
     */
    public long datingMs(long wallMs, long uptimeMs) {
        if (peerOffsetsMs.length == 0) {
            long steadyMs = uptimeMs + steady.acceptedMs;
            return steadyMs > wallMs + TOLERANCE_MS ? steadyMs : wallMs;
        }
        long offsetMs = wallMs - uptimeMs;
        long earliestMs = reachedMs(offsetMs) - TOLERANCE_MS;
        long latestMs = notPassedMs(offsetMs) + TOLERANCE_MS;
        return uptimeMs + Math.max(earliestMs, Math.min(offsetMs, latestMs));
    }

    /**
     * The timestamp that the broker gives to records. A clock that may be slow yields to the
     * majority or, if no majority decides, to the later clock. A timestamp that is too early
     * deletes its records early, whereas retention ignores a timestamp in the future.
     */
    public long stampMs(long wallMs, long uptimeMs) {
        if (peerOffsetsMs.length == 0) {
            return datingMs(wallMs, uptimeMs);
        }
        long laterMs = uptimeMs + notPassedMs(wallMs - uptimeMs);
        return laterMs > wallMs + TOLERANCE_MS ? laterMs : datingMs(wallMs, uptimeMs);
    }

    public Status status(long wallMs, long uptimeMs) {
        long offsetMs = wallMs - uptimeMs;
        if (isUnknown()) {
            return new Status.Unknown();
        }
        if (isAlone()) {
            Own now = own.next(offsetMs, uptimeMs);
            Own dating = steady.nextSteady(offsetMs, uptimeMs);
            if (now.acceptedMs != offsetMs) {
                return now.jump(uptimeMs);
            }
            return dating.acceptedMs > offsetMs ? dating.jump(uptimeMs) : new Status.Agreed();
        }
        long aheadMs = offsetMs - reachedMs(offsetMs);
        long behindMs = notPassedMs(offsetMs) - offsetMs;
        if (aheadMs > TOLERANCE_MS) {
            return new Status.Skewed(aheadMs, behindMs < -TOLERANCE_MS);
        }
        return behindMs > TOLERANCE_MS
                ? new Status.Skewed(-behindMs, aheadMs < -TOLERANCE_MS)
                : new Status.Agreed();
    }

    private boolean isAlone() {
        return quorum == 1;
    }

    private boolean isUnknown() {
        return quorum > peerOffsetsMs.length + 1;
    }

    /** The highest offset that a quorum has reached. */
    private long reachedMs(long ownOffsetMs) {
        return ranked(peerOffsetsMs.length + 1 - quorum, ownOffsetMs);
    }

    /** The lowest offset that a quorum has not passed. */
    private long notPassedMs(long ownOffsetMs) {
        return ranked(quorum - 1, ownOffsetMs);
    }

    /** The offset at that index, if the own one were sorted in among those of the peers. */
    private long ranked(int index, long ownOffsetMs) {
        long belowMs = index > 0 ? peerOffsetsMs[index - 1] : Long.MIN_VALUE;
        long aboveMs = index < peerOffsetsMs.length ? peerOffsetsMs[index] : Long.MAX_VALUE;
        return Math.max(belowMs, Math.min(ownOffsetMs, aboveMs));
    }
}

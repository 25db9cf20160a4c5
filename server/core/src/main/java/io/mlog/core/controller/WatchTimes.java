package io.mlog.core.controller;

/**
 * Timeouts of the controller, in milliseconds.
 *
 * @param sessionMs a broker without contact for this long is fenced, whatever gossip says
 * @param probeGapMs between two probes of a broker that refused the first
 * @param retryMs wait before a fence that the metadata does not show is requested again
 * @param electionWaitMs how long a leaderless partition waits for the missing replicas of its last
 *     in-sync set, once another replica of that set could lead it
 * @param suspicionMs a broker without contact for this long is pinged; longer than the interval of
 *     Raft's heartbeats
 * @param pingMs the least time for which a witness waits for the response to a ping
 */
public record WatchTimes(
        long sessionMs,
        long probeGapMs,
        long retryMs,
        long electionWaitMs,
        long suspicionMs,
        long pingMs) {
    /** What the product uses. */
    public static final WatchTimes DEFAULTS = new WatchTimes(6000, 50, 1000, 20_000, 500, 1500);

    public WatchTimes {
        if (suspicionMs < 1 || pingMs < 1) {
            throw new IllegalArgumentException(
                    "suspicion time %d ms and ping timeout %d ms must be at least 1 ms"
                            .formatted(suspicionMs, pingMs));
        }
        if (sessionMs < 1 || probeGapMs < 1 || retryMs < 1 || electionWaitMs < 0) {
            throw new IllegalArgumentException(
                    "session %d ms, probe interval %d ms and retry interval %d ms must be at least 1 ms, and election wait %d ms must not be negative"
                            .formatted(sessionMs, probeGapMs, retryMs, electionWaitMs));
        }
    }

    /** The same times with another wait before elections. */
    public WatchTimes withElectionWait(long otherWaitMs) {
        return new WatchTimes(sessionMs, probeGapMs, retryMs, otherWaitMs, suspicionMs, pingMs);
    }
}

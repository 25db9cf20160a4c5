package io.mlog.cluster.gossip;

/**
 * The timing of gossip. A member that stops answering is suspected after about one ping interval,
 * and has {@code suspicionMult × ⌈log₂(members + 1)⌉ × pingIntervalMs} to say that it is alive
 * before it is found to have failed.
 *
 * @param pingIntervalMs time between two pings, which go to the members in turn
 * @param pingTimeoutMs time for the answer, below the interval: the rest is for pings through other
 *     members
 * @param suspicionMult see above
 * @param gossipIntervalMs time between two rounds of news
 * @param syncIntervalMs time between two comparisons of the whole member list with another member
 * @param tagsTimeoutMs how long a joining node waits for the members to describe themselves
 */
public record GossipTiming(
        int pingIntervalMs,
        int pingTimeoutMs,
        int suspicionMult,
        int gossipIntervalMs,
        int syncIntervalMs,
        int tagsTimeoutMs) {
    public GossipTiming {
        if (pingTimeoutMs < 1
                || pingIntervalMs <= pingTimeoutMs
                || suspicionMult < 1
                || gossipIntervalMs < 1
                || syncIntervalMs < 1
                || tagsTimeoutMs < 1) {
            throw new IllegalArgumentException(
                    "all gossip intervals must be at least 1 ms, and the ping timeout of %d ms must be shorter than the ping interval of %d ms"
                            .formatted(pingTimeoutMs, pingIntervalMs));
        }
    }

    /**
     * For a local network: a killed node is detected within 2.5 to 3 s among two or three nodes,
     * within 5 s among up to fifteen, and a pause of 1 s is tolerated. The ping timeout is long
     * because a busy machine would otherwise suspect all members, and clearing the suspicions would
     * keep it busy.
     */
    public static GossipTiming local() {
        return new GossipTiming(500, 350, 2, 100, 5_000, 2_000);
    }
}

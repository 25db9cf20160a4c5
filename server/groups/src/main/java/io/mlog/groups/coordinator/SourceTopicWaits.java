package io.mlog.groups.coordinator;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * How long members of Kafka Streams applications have waited for source topics that do not exist. A
 * client that is told of them gives up after two heartbeat intervals: 10 s with Kafka's interval,
 * too soon with shorter ones. So it is told only when these are the last of 10 s. Any thread.
 */
final class SourceTopicWaits {
    /** How long an application lives without its source topics, as on Kafka. */
    static final long PATIENCE_MS = 10_000;

    private static final int INTERVALS_OF_CLIENT = 2;

    /** Most members that are remembered; of more, the first begin to wait anew. */
    static final int MOST = 1_000;

    private final LongSupplier nowMs;
    private final Map<String, Long> sinceMs = new LinkedHashMap<>(); // guarded by this

    SourceTopicWaits(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /** Whether the member, which lacks source topics, is to go on waiting without giving up. */
    synchronized boolean goesOn(String member, int heartbeatIntervalMs) {
        long now = nowMs.getAsLong();
        Long since = sinceMs.putIfAbsent(member, now);
        if (sinceMs.size() > MOST) {
            sinceMs.remove(sinceMs.keySet().iterator().next());
        }
        long waited = since == null ? 0 : now - since;
        return waited < PATIENCE_MS - (long) INTERVALS_OF_CLIENT * heartbeatIntervalMs;
    }

    /** The member has its source topics, or is gone. */
    synchronized void ended(String member) {
        sinceMs.remove(member);
    }
}

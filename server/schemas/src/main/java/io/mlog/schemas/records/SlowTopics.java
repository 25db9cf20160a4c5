package io.mlog.schemas.records;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keeps a topic's validation off the network threads for a while if it takes far longer than its
 * bytes justify. A limit for each batch is not enough, because one request can have thousands of
 * batches. Any thread; a lost update only delays the decision.
 */
final class SlowTopics {
    /** Ordinary JSON is validated more than ten times as fast. */
    private static final long BYTES_PER_MS = 4096;

    private static final long MAX_EXCESS_MS = 20;
    private static final long PAUSE_MS = 1000;
    private static final int MAX_TOPICS = 4096;

    private final LongSupplier nowMs;
    private final Map<String, Excess> topics = new ConcurrentHashMap<>();

    /** The time that a topic has used beyond its allowance, as the bytes that would justify it. */
    private record Excess(long bytes, long atMs) {}

    SlowTopics(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    boolean isSlow(String topic) {
        Excess excess = topics.get(topic);
        if (excess == null || excess.bytes <= MAX_EXCESS_MS * BYTES_PER_MS) {
            return false;
        }
        return nowMs.getAsLong() - excess.atMs < PAUSE_MS || !topics.remove(topic, excess);
    }

    /** Counts a check on a network thread. Short ones count when the clock ticks during them. */
    void checked(String topic, long bytes, long elapsedMs) {
        Excess before = topics.get(topic);
        long excess = (before == null ? 0 : before.bytes) + elapsedMs * BYTES_PER_MS - bytes;
        if (excess > 0) {
            if (topics.size() >= MAX_TOPICS) {
                topics.clear();
            }
            topics.put(topic, new Excess(excess, nowMs.getAsLong()));
        } else if (before != null) {
            topics.remove(topic);
        }
    }
}

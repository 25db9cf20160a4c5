package io.mlog.services.records;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the bytes or tasks that wait for their {@link io.mlog.services.runtime.Turns}, so that a
 * full queue does not lock out those who did not fill it. Topics with little waiting may exceed the
 * limit by a quarter, and users with little waiting by half. Any thread; guarded by its monitor.
 */
public final class Backlog {
    private final Map<String, Long> byUser = new HashMap<>();
    private final Map<String, Long> byTopic = new HashMap<>();
    private long total;

    /** Counts the amount if it fits, or if nothing else waits. Returns whether it did. */
    public synchronized boolean tryAdd(String principal, String topic, long amount, long limit) {
        long reserve = 0;
        if (byUser.getOrDefault(principal, 0L) < limit / 8) {
            reserve = limit / 2;
        } else if (byTopic.getOrDefault(topic, 0L) < limit / 8) {
            reserve = limit / 4;
        }
        if (total > 0 && total + amount > limit + reserve) {
            return false;
        }
        count(principal, topic, amount);
        return true;
    }

    /** Releases what {@link #tryAdd} has counted. */
    public synchronized void remove(String principal, String topic, long amount) {
        count(principal, topic, -amount);
    }

    public synchronized long total() {
        return total;
    }

    private void count(String principal, String topic, long amount) {
        total += amount;
        byUser.merge(principal, amount, Long::sum);
        byUser.remove(principal, 0L);
        byTopic.merge(topic, amount, Long::sum);
        byTopic.remove(topic, 0L);
    }
}

package io.mlog.core.controller;

import io.mlog.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how long leaderless partitions have waited for the missing replicas of their last
 * in-sync set. The wait begins when one replica of that set could lead: before that there is
 * nothing to choose from. Holds at most one entry per partition. One thread.
 */
public final class ElectionWait {
    private final long waitMs;
    private Map<TopicPartition, Long> since = Map.of();

    /** Each partition waits {@code waitMs}. */
    public ElectionWait(long waitMs) {
        this.waitMs = waitMs;
    }

    /**
     * Takes the partitions that wait now; the others are forgotten.
     *
     * @return the partitions whose wait is over, in every call until they have a leader
     */
    public List<TopicPartition> over(Collection<TopicPartition> waiting, long nowMs) {
        Map<TopicPartition, Long> next = new HashMap<>();
        waiting.forEach(name -> next.put(name, since.getOrDefault(name, nowMs)));
        since = next;
        return waiting.stream()
                .filter(name -> nowMs - next.getOrDefault(name, nowMs) >= waitMs)
                .toList();
    }
}

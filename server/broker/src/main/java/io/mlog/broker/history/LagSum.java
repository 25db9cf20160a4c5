package io.mlog.broker.history;

import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.HistoryService;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Adds up the lags of one group's partitions. One thread. */
final class LagSum {
    /** Commits within this time are equally old. */
    private static final long SAME_COMMIT_MS = 10_000;

    /** A committed offset, or the start offset of a share group. */
    record Position(TopicPartition partition, long offset, long committedAtMs) {}

    private final String group;
    private final Set<String> topics = new HashSet<>();
    private long records;
    private int unknown;
    private boolean outOfRange;
    private long committedAtMs;
    private long highestLag;
    private @Nullable Position highest;
    private @Nullable Position oldest;

    LagSum(String group) {
        this.group = group;
    }

    /** The position's lag is unknown until it is {@link #found}. */
    void expect(Position position) {
        topics.add(position.partition.topic());
        committedAtMs = Math.max(committedAtMs, position.committedAtMs);
        unknown++;
    }

    void found(Position position, long lag, long logStart, long logEnd) {
        unknown--;
        records += lag;
        outOfRange |= position.offset < logStart || position.offset > logEnd;
        if (lag > highestLag) {
            highestLag = lag;
            highest = position;
        }
        if (lag > 0 && (oldest == null || position.committedAtMs < oldest.committedAtMs)) {
            oldest = position;
        }
    }

    List<String> topics() {
        return List.copyOf(topics);
    }

    boolean isKnown() {
        return unknown == 0;
    }

    HistoryService.GroupTotal total() {
        Map<TopicPartition, Long> behind = new HashMap<>();
        if (highest != null && oldest != null) {
            behind.put(highest.partition, highest.offset);
            if (oldest.committedAtMs < highest.committedAtMs - SAME_COMMIT_MS) {
                behind.put(oldest.partition, oldest.offset);
            }
        }
        return new HistoryService.GroupTotal(
                group, records, outOfRange || !isKnown(), committedAtMs, behind);
    }
}

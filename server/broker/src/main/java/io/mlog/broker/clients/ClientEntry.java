package io.mlog.broker.clients;

import io.mlog.model.ErrorCode;
import io.mlog.services.security.ClientReport;
import io.mlog.services.security.ClientReport.Failure;
import io.mlog.services.security.ClientReport.Identity;
import io.mlog.services.security.ClientReport.TopicUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One row of the {@link ClientTable}. Times are those of the monotonic clock. Guarded by its
 * monitor, unless a field says otherwise.
 */
final class ClientEntry {
    static final int MAX_TOPICS = 200;
    static final int TOPIC_BYTES = 256;

    /** Includes the last error, which has a topic's name. */
    private static final int OWN_BYTES = 1024;

    /** A client keeps failing after this many errors, over at least this long. */
    private static final int MANY_FAILURES = 5;

    private static final long LONG_FAILURE_MS = 10_000;

    /** Errors and throttling count as current for this long. */
    private static final long CURRENT_MS = 60_000;

    final Identity identity;
    volatile long seenMs;
    volatile boolean evicted;

    // Guarded by the table.
    int connections;
    int bytes;
    long leftMs;

    private final Map<String, Traffic> topics = new HashMap<>();

    /** The topics for which there is no room. */
    private final Traffic others = new Traffic();

    private boolean moreTopics;
    private long throttledUntilMs = Long.MIN_VALUE;
    private @Nullable Failure lastError;
    private long failures;
    private long firstFailureMs;
    private long lastFailureMs;

    ClientEntry(Identity identity) {
        this.identity = identity;
        bytes =
                OWN_BYTES
                        + 2
                                * (identity.principal().length()
                                        + identity.clientId().length()
                                        + identity.library().length());
    }

    /** Returns false, and counts nothing, for a new topic that the table has to add first. */
    synchronized boolean count(String topic, long sizeBytes, boolean produced, long nowMs) {
        Traffic traffic = topics.get(topic);
        if (traffic == null && !moreTopics) {
            return false;
        }
        Traffic counted = traffic == null ? others : traffic;
        (produced ? counted.in : counted.out).add(sizeBytes, nowMs);
        return true;
    }

    synchronized boolean wants(String topic) {
        return topics.size() < MAX_TOPICS && !topics.containsKey(topic);
    }

    synchronized void addTopic(String topic, boolean fits) {
        if (fits) {
            topics.put(topic, new Traffic());
        }
        moreTopics |= !topics.containsKey(topic);
    }

    synchronized void evict() {
        evicted = true;
        topics.clear();
    }

    synchronized void throttled(long nowMs) {
        throttledUntilMs = nowMs + CURRENT_MS;
    }

    /**
     * A leader change ends automatically, but a missing topic does not, although clients retry
     * both.
     */
    synchronized void failed(Failure failure) {
        if (failure.error() == ErrorCode.CONDITION_FAILED) {
            return; // It is an ordinary result for writers that compete for a key.
        }
        lastError = failure;
        if (!failure.error().retriable()
                || failure.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            if (failures == 0 || failure.atMs() - lastFailureMs > CURRENT_MS) {
                failures = 0;
                firstFailureMs = failure.atMs();
            }
            failures++;
            lastFailureMs = failure.atMs();
        }
    }

    /** Call it with the table's monitor. */
    synchronized ClientReport.Client report(long nowMs, long toEpochMs) {
        List<TopicUse> uses =
                new TreeMap<>(topics)
                        .entrySet().stream()
                                .map(each -> each.getValue().report(each.getKey(), nowMs))
                                .toList();
        TopicUse rest = others.report("", nowMs);
        return new ClientReport.Client(
                identity,
                connections,
                seenMs + toEpochMs,
                rest.bytesIn() + uses.stream().mapToLong(TopicUse::bytesIn).sum(),
                rest.bytesOut() + uses.stream().mapToLong(TopicUse::bytesOut).sum(),
                nowMs < throttledUntilMs,
                Optional.ofNullable(lastError)
                        .map(last ->
                                new Failure(
                                        last.error(),
                                        last.request(),
                                        last.topic(),
                                        last.atMs() + toEpochMs)),
                failures >= MANY_FAILURES
                        && lastFailureMs - firstFailureMs >= LONG_FAILURE_MS
                        && nowMs - lastFailureMs <= CURRENT_MS,
                uses,
                moreTopics);
    }

    private static final class Traffic {
        final Rate in = new Rate();
        final Rate out = new Rate();

        TopicUse report(String topic, long nowMs) {
            return new TopicUse(
                    topic, in.used, out.used, in.perSecond(nowMs), out.perSecond(nowMs));
        }
    }

    /** The bytes of the present window and of the one before it. */
    private static final class Rate {
        private static final long WINDOW_MS = 10_000;

        boolean used;
        private long startMs;
        private long present;

        /** Negative during the first window. */
        private long previous = -1;

        void add(long sizeBytes, long nowMs) {
            if (!used) {
                used = true;
                startMs = nowMs;
            }
            advance(nowMs);
            present += sizeBytes;
        }

        long perSecond(long nowMs) {
            if (!used) {
                return 0;
            }
            advance(nowMs);
            long elapsedMs = Math.max(1000, nowMs - startMs + (previous < 0 ? 0 : WINDOW_MS));
            return (present + Math.max(0, previous)) * 1000 / elapsedMs;
        }

        private void advance(long nowMs) {
            long windows = (nowMs - startMs) / WINDOW_MS;
            if (windows > 0) {
                previous = windows == 1 ? present : 0;
                present = 0;
                startMs += windows * WINDOW_MS;
            }
        }
    }
}

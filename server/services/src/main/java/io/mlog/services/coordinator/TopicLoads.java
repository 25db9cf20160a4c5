package io.mlog.services.coordinator;

import io.mlog.model.FindingCause;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the unfinished loads of one internal topic on this broker. It decides when a failed load
 * is retried, and reports the loads that fail or take long. Thread-safe.
 */
public final class TopicLoads {
    private static final Logger LOG = LoggerFactory.getLogger(TopicLoads.class);
    private static final Retry RETRY = new Retry(500, 5_000);

    /** A load after an ordinary election takes much less time. */
    private static final long OVERDUE_MS = 10_000;

    private static final String READING = "the broker is still reading the log";

    private final String topic;
    private final String contents;
    private final Timer timer;
    private final Map<Integer, Unfinished> unfinished = new TreeMap<>(); // guarded by this

    private static final class Unfinished {
        private final long sinceMs;
        private String activity = READING;
        private @Nullable String failure;
        private int failures;
        private long retryAtMs;

        Unfinished(long nowMs) {
            sinceMs = nowMs;
            retryAtMs = nowMs;
        }
    }

    /** {@code contents} names what the topic stores, in the plural, such as "transactions". */
    public TopicLoads(String topic, String contents, Timer timer) {
        this.topic = topic;
        this.contents = contents;
        this.timer = timer;
    }

    Timer timer() {
        return timer;
    }

    /** A load begins or continues. The start time and failures of earlier attempts are kept. */
    public synchronized void reading(int partition) {
        entry(partition).activity = READING;
    }

    synchronized void awaitsCommit(int partition, long endOffset) {
        entry(partition).activity =
                "the records before offset %d are not committed, because replicas are offline or behind"
                        .formatted(endOffset);
    }

    /** An attempt has failed. A repeated reason is logged only once. */
    public synchronized void failed(int partition, String reason) {
        Unfinished load = entry(partition);
        if (!reason.equals(load.failure)) {
            LOG.error(
                    "the {} in {}-{} are unavailable until the partition can be read: {}",
                    contents,
                    topic,
                    partition,
                    reason);
        }
        load.failure = reason;
        load.retryAtMs = timer.nowMs() + RETRY.delayMs(++load.failures);
    }

    /** The time until the next attempt is due; 0 if it may begin now. */
    public synchronized long retryDelayMs(int partition) {
        Unfinished load = unfinished.get(partition);
        return load == null ? 0 : Math.max(0, load.retryAtMs - timer.nowMs());
    }

    /** The partition is loaded, or this broker no longer needs it. */
    public synchronized void ended(int partition) {
        unfinished.remove(partition);
    }

    private Unfinished entry(int partition) {
        return unfinished.computeIfAbsent(partition, _ -> new Unfinished(timer.nowMs()));
    }

    /** Adds at most one finding, which describes the first affected partition. */
    public synchronized void report(FindingReport report) {
        long nowMs = timer.nowMs();
        TreeMap<Integer, Unfinished> affected = new TreeMap<>(unfinished);
        affected.values()
                .removeIf(each -> each.failure == null && nowMs - each.sinceMs < OVERDUE_MS);
        if (affected.isEmpty()) {
            return;
        }
        Unfinished first = affected.firstEntry().getValue();
        report.topic(
                FindingReport.Level.PROBLEM,
                FindingCause.STATE_NOT_LOADED,
                topic,
                affected.size(),
                "The %s in %s-%d are unavailable, because the partition is not loaded: %s. The load continues automatically. Check the replicas with mlog topic describe %s."
                        .formatted(
                                contents,
                                topic,
                                affected.firstKey(),
                                first.failure == null ? first.activity : first.failure,
                                topic));
    }
}

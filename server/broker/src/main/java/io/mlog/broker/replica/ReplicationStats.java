package io.mlog.broker.replica;

import io.mlog.model.ErrorCode;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the fetches of this broker as a follower. Any thread. */
public final class ReplicationStats implements MetricSource {
    private final LongAdder requests = new LongAdder();
    private final LongAdder sessions = new LongAdder();
    private final LongAdder asks = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final Map<FetchOutcome.Cause, LongAdder> lost = new ConcurrentHashMap<>();
    private final Map<ErrorCode, LongAdder> errors = new ConcurrentHashMap<>();

    void requested(int askCount) {
        requests.increment();
        asks.add(askCount);
    }

    void opened() {
        sessions.increment();
    }

    void took(int recordBytes) {
        bytes.add(recordBytes);
    }

    void lost(FetchOutcome.Cause cause) {
        lost.computeIfAbsent(cause, key -> new LongAdder()).increment();
    }

    void refused(ErrorCode error) {
        errors.computeIfAbsent(error, key -> new LongAdder()).increment();
    }

    /** Requests sent to leaders, since the start. */
    public long requests() {
        return requests.sum();
    }

    /** Partitions requested, over all requests, since the start. */
    public long asks() {
        return asks.sum();
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_replica_fetch_requests",
                "Fetch requests that this broker sent as a follower.",
                (double) requests.sum());
        samples.counter(
                "mlog_replica_fetch_asks",
                "Partitions requested in this broker's follower fetch requests.",
                (double) asks.sum());
        samples.counter(
                "mlog_replica_fetch_sessions",
                "Fetch sessions that this broker opened as a follower.",
                (double) sessions.sum());
        samples.counter(
                "mlog_replica_in_bytes",
                "Record bytes that this broker fetched as a follower.",
                (double) bytes.sum());
        for (FetchOutcome.Cause cause : FetchOutcome.Cause.values()) {
            LongAdder count = lost.get(cause);
            samples.counter(
                    "mlog_replica_fetch_lost",
                    "Follower fetch requests that received no response, by cause.",
                    count == null ? 0 : (double) count.sum(),
                    "cause",
                    cause.name().toLowerCase(Locale.ROOT));
        }
        errors.forEach((error, count) ->
                samples.counter(
                        "mlog_replica_fetch_errors",
                        "Errors that leaders returned for follower fetch requests or their partitions.",
                        (double) count.sum(),
                        "error",
                        error.name()));
    }
}

package io.mlog.services.metrics;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The statistics of every kind of request, by language ({@code json}, {@code kafka}, {@code http})
 * and kind ({@code Produce}, …). Callers keep the {@link RequestStats} of the kinds that they
 * serve. Kinds come from our own tables, never from the wire, so their number is bounded.
 */
public final class RequestMetrics implements MetricSource {
    private record Kind(String language, String kind) {}

    private final Map<Kind, RequestStats> stats = new ConcurrentHashMap<>();

    /** The statistics of that kind, created at the first call. Any thread. */
    public RequestStats of(String language, String kind) {
        return stats.computeIfAbsent(
                new Kind(language, kind), key -> new RequestStats(kind + " (" + language + ")"));
    }

    /** The statistics of that kind, if a request of it has arrived. */
    public Optional<RequestStats> find(String language, String kind) {
        return Optional.ofNullable(stats.get(new Kind(language, kind)));
    }

    @Override
    public void collect(Samples samples) {
        stats.forEach((kind, each) -> {
            String[] labels = {"language", kind.language, "kind", kind.kind};
            samples.histogram(
                    "mlog_request_seconds",
                    "Request latency, from receiving the last byte of a request to queuing its response.",
                    each.histogram(),
                    labels);
            samples.counter(
                    "mlog_request_errors",
                    "Requests that failed as a whole; for Kafka, only those that closed the connection.",
                    (double) each.failures(),
                    labels);
        });
    }
}

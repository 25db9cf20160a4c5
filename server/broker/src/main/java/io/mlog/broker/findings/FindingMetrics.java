package io.mlog.broker.findings;

import io.mlog.protocol.Finding;
import io.mlog.services.http.Pages.FindingKind;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Counts the broker's findings by cause and level. A scrape must not wait for a partition, so it
 * returns the previous count and starts the next one. Thread-safe.
 */
public final class FindingMetrics implements MetricSource {
    private static final FindingKind NOT_CHECKED =
            new FindingKind(Finding.NOT_CHECKED, Finding.NOTE);

    private final Supplier<List<Finding>> findings;
    private final Executor executor;
    private final AtomicBoolean counting = new AtomicBoolean();
    private volatile Map<FindingKind, Integer> counts = Map.of(NOT_CHECKED, 1);

    public FindingMetrics(Supplier<List<Finding>> findings, Executor executor) {
        this.findings = findings;
        this.executor = executor;
    }

    @Override
    public void collect(Samples samples) {
        write(counts, samples);
        if (counting.compareAndSet(false, true)) {
            try {
                executor.execute(this::count);
            } catch (RejectedExecutionException busy) {
                counting.set(false); // The next scrape tries again.
            }
        }
    }

    static void write(Map<FindingKind, Integer> counts, Samples samples) {
        counts.forEach((kind, count) ->
                samples.gauge(
                        "mlog_findings",
                        "Findings that this broker reports to mlog why.",
                        count,
                        "cause",
                        kind.cause(),
                        "level",
                        kind.level()));
    }

    private void count() {
        try {
            Map<FindingKind, Integer> next = new HashMap<>(Map.of(NOT_CHECKED, 0));
            findings.get()
                    .forEach(each ->
                            next.merge(
                                    new FindingKind(each.cause(), each.level()), 1, Integer::sum));
            counts = next;
        } finally {
            counting.set(false);
        }
    }
}

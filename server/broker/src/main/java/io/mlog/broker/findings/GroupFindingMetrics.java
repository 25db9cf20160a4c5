package io.mlog.broker.findings;

import io.mlog.metrics.MetricSource;
import io.mlog.metrics.Samples;
import io.mlog.model.InternalTopics;
import io.mlog.protocol.Finding;
import io.mlog.services.Pages.FindingKind;
import io.mlog.services.Services;
import io.mlog.services.Timer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Adds the findings about groups to the controller's metrics. They need requests to all brokers, so
 * a scrape starts a count at most once a minute. Guarded by its monitor.
 */
public final class GroupFindingMetrics implements MetricSource {
    static final long INTERVAL_MS = 60_000;
    private static final Map<FindingKind, Integer> FAILED =
            Map.of(new FindingKind("GROUPS_UNKNOWN", Finding.WARNING), 1);

    private final BooleanSupplier responsible;
    private final Supplier<CompletableFuture<Map<FindingKind, Integer>>> count;
    private final Timer timer;
    private Map<FindingKind, Integer> counts = Map.of();
    private long dueMs;

    /** The first count waits for one interval, in which the coordinators load their groups. */
    public GroupFindingMetrics(
            BooleanSupplier responsible,
            Supplier<CompletableFuture<Map<FindingKind, Integer>>> count,
            Timer timer) {
        this.responsible = responsible;
        this.count = count;
        this.timer = timer;
        dueMs = timer.nowMs() + INTERVAL_MS;
    }

    /** Whether this broker is the controller of a cluster that has had a group. */
    public static boolean isResponsible(Services services) {
        var image = services.topics().metadata();
        return image.topic(InternalTopics.CONSUMER_OFFSETS).isPresent()
                && services.broker()
                        .raftLeaderNodeId()
                        .flatMap(image::broker)
                        .filter(each -> each.id() == services.broker().brokerId())
                        .isPresent();
    }

    @Override
    public synchronized void collect(Samples samples) {
        if (!responsible.getAsBoolean()) {
            counts = Map.of();
        } else if (timer.nowMs() >= dueMs) {
            dueMs = Long.MAX_VALUE;
            var _ =
                    CompletableFuture.completedFuture(count)
                            .thenCompose(Supplier::get)
                            .exceptionally(_ -> FAILED)
                            .thenAccept(this::counted);
        }
        FindingMetrics.write(counts, samples);
    }

    private synchronized void counted(Map<FindingKind, Integer> result) {
        counts = result;
        dueMs = timer.nowMs() + INTERVAL_MS;
    }
}

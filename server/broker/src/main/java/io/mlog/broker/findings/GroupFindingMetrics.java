package io.mlog.broker.findings;

import io.mlog.model.InternalTopics;
import io.mlog.protocol.Finding;
import io.mlog.services.Services;
import io.mlog.services.http.Pages.FindingKind;
import io.mlog.services.http.Pages.GroupCounts;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Timer;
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
    private static final GroupCounts FAILED =
            new GroupCounts(
                    Map.of(new FindingKind("GROUPS_UNKNOWN", Finding.WARNING), 1), Map.of());

    private final BooleanSupplier responsible;
    private final Supplier<CompletableFuture<GroupCounts>> count;
    private final Timer timer;
    private GroupCounts counts = GroupCounts.NONE;
    private long dueMs;

    /** The first count waits for one interval, in which the coordinators load their groups. */
    public GroupFindingMetrics(
            BooleanSupplier responsible,
            Supplier<CompletableFuture<GroupCounts>> count,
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
            counts = GroupCounts.NONE;
        } else if (timer.nowMs() >= dueMs) {
            dueMs = Long.MAX_VALUE;
            var _ =
                    CompletableFuture.completedFuture(count)
                            .thenCompose(Supplier::get)
                            .exceptionally(_ -> FAILED)
                            .thenAccept(this::counted);
        }
        FindingMetrics.write(counts.findings(), samples);
        counts.pendingDeadLetters()
                .forEach((group, count) ->
                        samples.gauge(
                                "mlog_share_pending_dead_letters",
                                "Dead letters of a share group that are neither replayed nor skipped. The controller counts them once a minute.",
                                (double) count,
                                "group",
                                group));
    }

    private synchronized void counted(GroupCounts result) {
        counts = result;
        dueMs = timer.nowMs() + INTERVAL_MS;
    }
}

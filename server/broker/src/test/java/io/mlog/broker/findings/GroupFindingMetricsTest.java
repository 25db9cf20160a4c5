package io.mlog.broker.findings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.ManualTimer;
import io.mlog.services.http.Pages.FindingKind;
import io.mlog.services.http.Pages.GroupCounts;
import io.mlog.services.metrics.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GroupFindingMetricsTest {
    private final ManualTimer timer = new ManualTimer();
    private final Metrics metrics = new Metrics();
    private final List<CompletableFuture<GroupCounts>> counts = new ArrayList<>();
    private boolean controller = true;

    GroupFindingMetricsTest() {
        metrics.add(new FindingMetrics(List::of, Runnable::run));
        metrics.add(new GroupFindingMetrics(() -> controller, this::count, timer));
        timer.pass(GroupFindingMetrics.INTERVAL_MS);
        scrape();
    }

    @Test
    void onlyTheControllerShowsTheFindingsOfGroups() {
        counts.getFirst()
                .complete(
                        new GroupCounts(
                                Map.of(new FindingKind("NO_READER", "warning"), 2),
                                Map.of("jobs", 7L)));
        assertThat(scrape())
                .contains("mlog_findings{cause=\"NO_READER\",level=\"warning\"} 2")
                .contains("mlog_share_pending_dead_letters{group=\"jobs\"} 7")
                .containsOnlyOnce("# TYPE mlog_findings");

        controller = false;

        assertThat(scrape()).doesNotContain("NO_READER", "pending_dead_letters");
    }

    @Test
    void aFailedCountIsAWarningAndIsRepeatedOneIntervalAfterItsEnd() {
        timer.pass(GroupFindingMetrics.INTERVAL_MS);
        scrape();
        counts.getFirst().completeExceptionally(new IllegalStateException());
        assertThat(scrape()).contains("{cause=\"GROUPS_UNKNOWN\",level=\"warning\"} 1");
        assertThat(counts).hasSize(1);

        timer.pass(GroupFindingMetrics.INTERVAL_MS);
        scrape();

        assertThat(counts).hasSize(2);
    }

    private CompletableFuture<GroupCounts> count() {
        counts.add(new CompletableFuture<>());
        return counts.getLast();
    }

    private String scrape() {
        return new String(metrics.scrape(), UTF_8);
    }
}

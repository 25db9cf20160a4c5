package io.mlog.broker;

import io.mlog.services.cluster.Health;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Reports the use of the memory budget as metrics, and as problems near a limit. Any thread. */
final class MemoryReport implements MetricSource {
    /** Below the point at which any kind begins to reject new state. */
    private static final double WARN_FROM = 0.8;

    private final MemoryBudget budget;
    private final DoubleSupplier fullestGroupPartition;

    /**
     * @param fullestGroupPartition each partition of the offsets topic has its own limit
     */
    MemoryReport(MemoryBudget budget, DoubleSupplier fullestGroupPartition) {
        this.budget = budget;
        this.fullestGroupPartition = fullestGroupPartition;
    }

    /** Short-lived work is left out: it waits at its limit, and soon releases its memory. */
    List<Health.Problem> problems() {
        List<Health.Problem> problems = new ArrayList<>();
        for (MemoryKind kind : MemoryKind.values()) {
            double ratio = ratio(kind);
            if (kind.isLongLived() && ratio >= WARN_FROM) {
                problems.add(
                        new Health.Problem(
                                Health.Kind.MEMORY_LIMIT,
                                "the memory for %s is at %d%% of its limit, and new state is rejected near 100%%: %s"
                                        .formatted(
                                                kind.description(),
                                                Math.round(100 * ratio),
                                                kind.remedy())));
            }
        }
        return problems;
    }

    /** A cache is meant to fill, so only the state counts in a kind that has both. */
    private double ratio(MemoryKind kind) {
        if (kind.isLongLived() && !kind.lends()) {
            return budget.stateFullness(kind);
        }
        double ratio = (double) budget.usedBytes(kind) / limitBytes(kind);
        return kind == MemoryKind.GROUPS
                ? Math.max(ratio, fullestGroupPartition.getAsDouble())
                : ratio;
    }

    /** Partitions are admitted against each broker's own budget. */
    private long limitBytes(MemoryKind kind) {
        boolean ofCluster = kind.lends() && kind != MemoryKind.PARTITIONS;
        return Math.max(1, ofCluster ? budget.admissionBytes(kind) : budget.limitBytes(kind));
    }

    @Override
    public void collect(Samples samples) {
        for (MemoryKind kind : MemoryKind.values()) {
            samples.gauge(
                    "mlog_memory_used_bytes",
                    "Memory that counts against the budget, by kind.",
                    (double) budget.usedBytes(kind),
                    "kind",
                    kind.label());
            samples.gauge(
                    "mlog_memory_limit_bytes",
                    "Share of the memory budget plus what can be borrowed, by kind.",
                    (double) limitBytes(kind),
                    "kind",
                    kind.label());
            samples.gauge(
                    "mlog_memory_usage_ratio",
                    "Memory usage as a fraction of the limit, by kind; near 1, new state is rejected and work waits.",
                    ratio(kind),
                    "kind",
                    kind.label());
        }
    }
}

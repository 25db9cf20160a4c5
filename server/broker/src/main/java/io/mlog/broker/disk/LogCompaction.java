package io.mlog.broker.disk;

import io.mlog.config.CompactionSettings;
import io.mlog.features.FeatureContext;
import io.mlog.partitions.compaction.CompactionLimits;
import io.mlog.partitions.compaction.CompactionMetrics;
import io.mlog.partitions.compaction.Compactor;
import io.mlog.services.Feature;
import io.mlog.services.metrics.Samples;

/** Connects a broker's {@link Compactor} to its settings and its metrics. */
public final class LogCompaction implements Feature {
    private final Compactor compactor;
    private final CompactionMetrics metrics;

    /** Compacts nothing until {@link LogMaintenance} requests it. */
    public LogCompaction(FeatureContext broker) {
        CompactionSettings settings = broker.config().storage().compaction();
        compactor =
                new Compactor(
                        broker.hosted(),
                        broker.directory(),
                        new CompactionLimits(settings.memoryBytes(), settings.bytesPerSecond()),
                        broker.memory(),
                        broker.workers());
        metrics = new CompactionMetrics(compactor, broker.hosted());
        broker.live().listen(now -> compactor.limit(now.storage().compaction().bytesPerSecond()));
    }

    Compactor compactor() {
        return compactor;
    }

    @Override
    public void collect(Samples samples) {
        metrics.collect(samples);
    }

    @Override
    public void close() {
        compactor.close();
    }
}

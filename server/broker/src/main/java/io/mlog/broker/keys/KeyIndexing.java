package io.mlog.broker.keys;

import io.mlog.features.FeatureContext;
import io.mlog.partitions.keys.KeyIndexes;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Workers.OnFailure;
import java.util.List;
import java.util.function.LongSupplier;

/** Gives the {@link KeyIndexes} their threads, and reports their state. */
public final class KeyIndexing implements Feature {
    private final KeyIndexes indexes;
    private final String nodeId;

    /** {@code seeds} returns unpredictable numbers. */
    public KeyIndexing(FeatureContext broker, LongSupplier seeds) {
        this.nodeId = broker.config().node().nodeId();
        this.indexes =
                new KeyIndexes(
                        broker.workers().coalescing("mlog-key-index", OnFailure.LOG),
                        broker.workers().coalescing("mlog-key-merge", OnFailure.LOG),
                        broker.timer(),
                        broker.memory(),
                        seeds,
                        new MetadataLeadership(broker.log()::barrier, broker.log()::image));
    }

    @Override
    public List<Object> services() {
        return List.of(indexes);
    }

    @Override
    public void collect(Samples samples) {
        new IndexReport(nodeId, indexes.status()).collect(samples);
    }

    @Override
    public void report(FindingReport report) {
        new IndexReport(nodeId, indexes.status()).report(report);
    }

    @Override
    public void close() {
        indexes.close();
    }
}

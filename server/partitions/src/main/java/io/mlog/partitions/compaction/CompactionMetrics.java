package io.mlog.partitions.compaction;

import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;

/** Figures of compaction. Any thread. */
public final class CompactionMetrics implements MetricSource {
    private final Compactor compactor;
    private final HostedPartitions hosted;

    /** Shows the figures of this compactor and of the partitions it works on. */
    public CompactionMetrics(Compactor compactor, HostedPartitions hosted) {
        this.compactor = compactor;
        this.hosted = hosted;
    }

    @Override
    public void collect(Samples samples) {
        CompactionStats.Figures figures = compactor.figures();
        samples.counter(
                "mlog_cleaner_runs",
                "Partition compactions, including those that did not complete.",
                (double) figures.runs());
        samples.counter(
                "mlog_cleaner_failed_runs",
                "Partition compactions that did not complete.",
                (double) figures.failedRuns());
        samples.counter(
                "mlog_cleaner_read_bytes",
                "Bytes read by compaction.",
                (double) figures.readBytes());
        samples.counter(
                "mlog_cleaner_written_bytes",
                "Bytes written by compaction.",
                (double) figures.writtenBytes());
        samples.counter("mlog_cleaner_seconds", "Time spent in compaction.", figures.nanos() / 1e9);
        samples.gauge(
                "mlog_cleaner_last_run_seconds",
                "Duration of the last compaction.",
                figures.lastNanos() / 1e9);
        samples.gauge(
                "mlog_cleaner_seconds_since_last_run",
                "Time since the last compaction ended; -1 if none has run.",
                figures.runs() == 0 ? -1 : (System.nanoTime() - figures.lastEndNanos()) / 1e9);
        partitions(samples);
    }

    private void partitions(Samples samples) {
        int uncleanable = 0;
        double dirtiest = 0;
        for (Partition partition : hosted.all()) {
            if (partition.settings().topic().compact()) {
                dirtiest = Math.max(dirtiest, partition.maintenance().dirtiness().ratio());
                uncleanable += partition.log().uncleanable().isPresent() ? 1 : 0;
            }
        }
        samples.gauge(
                "mlog_cleaner_uncleanable_partitions",
                "Partitions that cannot be compacted; the broker's log and mlog topic describe give the reason.",
                uncleanable);
        samples.gauge(
                "mlog_cleaner_max_dirty_ratio",
                "Highest dirty ratio (fraction of bytes not yet compacted) of any partition.",
                dirtiest);
    }
}

package io.mlog.broker.disk;

import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import io.mlog.storage.file.FileCache;

/** The metrics of the cache of open segment files. Any thread. */
public record FileCacheMetrics(FileCache cache) implements MetricSource {
    @Override
    public void collect(Samples samples) {
        FileCache.Stats stats = cache.stats();
        samples.gauge("mlog_file_cache_open_files", "Segment files that are open.", stats.open());
        samples.gauge(
                "mlog_file_cache_limit_files",
                "Maximum number of open segment files, derived from ulimit -n.",
                stats.limit());
        samples.counter(
                "mlog_file_cache_opens_total", "Segment files opened.", (double) stats.opens());
        samples.counter(
                "mlog_file_cache_evictions_total",
                "Segment files closed to make room for others.",
                (double) stats.evictions());
        samples.counter(
                "mlog_file_cache_eviction_fsyncs_total",
                "Fsyncs of segment files that had unflushed writes when they were evicted.",
                (double) stats.evictionSyncs());
        samples.counter(
                "mlog_file_cache_shortages_total",
                "Attempts to open a file that failed because no file descriptor was available.",
                (double) stats.shortages());
    }
}

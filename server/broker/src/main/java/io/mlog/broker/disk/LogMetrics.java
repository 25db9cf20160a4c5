package io.mlog.broker.disk;

import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import io.mlog.services.records.PartitionStatus;

/** Figures of the logs and of the flusher. Any thread. */
public final class LogMetrics implements MetricSource {
    private final HostedPartitions hosted;
    private final FlushMeter flushes;

    public LogMetrics(HostedPartitions hosted, FlushMeter flushes) {
        this.hosted = hosted;
        this.flushes = flushes;
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_flushes", "Flush rounds, across all partitions.", (double) flushes.flushes());
        samples.counter(
                "mlog_flushed_records", "Records made durable.", (double) flushes.flushedRecords());
        samples.counter("mlog_flush_seconds", "Time spent in flushes.", flushes.flushNanos() / 1e9);
        for (Partition partition : hosted.all()) {
            PartitionStatus status = partition.status();
            String[] labels = {
                "topic", partition.name().topic(),
                "partition", Integer.toString(partition.name().partition())
            };
            samples.gauge(
                    "mlog_log_start_offset",
                    "Log start offset: the first readable offset.",
                    (double) status.logStartOffset(),
                    labels);
            samples.gauge(
                    "mlog_high_watermark",
                    "High watermark: the first offset that is not yet committed.",
                    (double) status.highWatermark(),
                    labels);
            samples.gauge(
                    "mlog_log_end_offset",
                    "Log end offset: the offset of the next record.",
                    (double) status.logEndOffset(),
                    labels);
            samples.gauge(
                    "mlog_log_size_bytes",
                    "Total size of the partition's segments on the local disk.",
                    (double) status.sizeBytes(),
                    labels);
            samples.gauge(
                    "mlog_log_segments",
                    "Number of segments in the partition.",
                    status.segments(),
                    labels);
            samples.gauge(
                    "mlog_log_online",
                    "1 if the replica is online, 0 if it is offline.",
                    status.online() ? 1 : 0,
                    labels);
            status.stability()
                    .ifPresent(stability ->
                            collect(samples, status.highWatermark(), stability, labels));
            if (status.remote().isPresent()
                    && partition.writer().leaderEpoch() != PartitionWriter.NOT_LEADING) {
                collect(samples, status.remote().get(), labels);
            }
        }
    }

    private static void collect(Samples samples, PartitionStatus.Remote remote, String[] labels) {
        samples.gauge(
                "mlog_remote_upload_lag_seconds",
                "How long the partition's oldest committed record has waited for its upload.",
                remote.waitingMs() / 1e3,
                labels);
        samples.gauge(
                "mlog_remote_upload_overdue",
                "1 if the upload lag exceeds remote-upload-ms, or the topic's remote.copy.lag.ms, by more than a margin.",
                remote.overdue() ? 1 : 0,
                labels);
        samples.gauge(
                "mlog_remote_waiting_bytes",
                "Estimated size of the partition's records that are not uploaded.",
                (double) remote.waitingBytes(),
                labels);
        samples.gauge(
                "mlog_remote_size_bytes",
                "Size of the partition's records in the remote store.",
                (double) remote.bytes(),
                labels);
    }

    private static void collect(
            Samples samples,
            long highWatermark,
            PartitionStatus.Stability stability,
            String[] labels) {
        long ageMs =
                stability.open().stream()
                        .flatMap(each -> each.transaction().stream())
                        .mapToLong(open -> System.currentTimeMillis() - open.sinceMs())
                        .reduce(0, Math::max);
        samples.gauge(
                "mlog_last_stable_offset_lag_records",
                "High watermark minus last stable offset; only for partitions that have had a transaction.",
                (double) (highWatermark - stability.lastStableOffset()),
                labels);
        samples.gauge(
                "mlog_last_stable_offset_lag_seconds",
                "Age of the oldest open transaction; only for partitions that have had a transaction.",
                ageMs / 1e3,
                labels);
    }
}

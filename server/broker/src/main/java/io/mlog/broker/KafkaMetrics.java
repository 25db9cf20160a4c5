package io.mlog.broker;

import io.mlog.kafka.KafkaApi;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;

/**
 * Figures of the fetches by Kafka clients: bytes read from followers, and fetch sessions. Any
 * thread.
 */
final class KafkaMetrics implements MetricSource {
    private final KafkaApi api;

    KafkaMetrics(KafkaApi api) {
        this.api = api;
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_follower_read_bytes",
                "Record bytes that Kafka clients fetched from follower replicas on this broker.",
                (double) api.followerReadBytes());
        samples.gauge(
                "mlog_fetch_sessions",
                "Active fetch sessions of Kafka consumers.",
                api.fetchSessions());
        samples.gauge(
                "mlog_fetch_session_partitions",
                "Partitions in fetch sessions.",
                api.fetchSessionPartitions());
        samples.counter(
                "mlog_fetch_session_evictions",
                "Fetch sessions evicted to make room for new ones.",
                (double) api.fetchSessionEvictions());
    }
}

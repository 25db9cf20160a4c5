package io.mlog.partitions;

import io.mlog.core.replication.FollowerStatus;
import io.mlog.model.TopicPartition;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;

/**
 * Figures of the partitions that this broker leads: in-sync replicas, and the lag of followers. Any
 * thread.
 */
public final class ReplicaMetrics implements MetricSource {
    private final HostedPartitions hosted;

    /** Reads the partitions hosted at the time of each scrape. */
    public ReplicaMetrics(HostedPartitions hosted) {
        this.hosted = hosted;
    }

    @Override
    public void collect(Samples samples) {
        Totals totals = new Totals();
        for (Partition partition : hosted.all()) {
            partition
                    .leading()
                    .ifPresent(leader -> {
                        totals.add(leader);
                        collect(partition, leader, samples);
                    });
        }
        samples.counter(
                "mlog_lost_records",
                "Committed records truncated on this broker because the leader does not have them. The broker's log names the file in which they are set aside.",
                (double) hosted.lostRecords());
        totals.collect(samples);
    }

    private static void collect(Partition partition, LeaderStatus leader, Samples samples) {
        TopicPartition name = partition.name();
        String index = Integer.toString(name.partition());
        samples.gauge(
                "mlog_leader_epoch",
                "Leader epoch of each partition that this broker leads; it increases with every election.",
                leader.leaderEpoch(),
                "topic",
                name.topic(),
                "partition",
                index);
        samples.gauge(
                "mlog_isr_size",
                "ISR size, including the leader, of each partition that this broker leads.",
                leader.inSync(),
                "topic",
                name.topic(),
                "partition",
                index);
        long logEnd = partition.log().logEndOffset();
        for (FollowerStatus follower : leader.followers()) {
            String[] labels = {
                "topic", name.topic(),
                "partition", index,
                "replica", Integer.toString(follower.brokerId())
            };
            samples.gauge(
                    "mlog_replica_lag_records",
                    "Number of records by which the follower lags behind the leader.",
                    (double) follower.lag(logEnd, partition.tiered().remote().gaps()),
                    labels);
            samples.gauge(
                    "mlog_replica_lag_seconds",
                    "Time since the follower was last caught up.",
                    follower.sinceCurrentMs() / 1e3,
                    labels);
        }
    }

    /** Counts over all partitions of one scrape. */
    private static final class Totals {
        private int led;
        private int underReplicated;
        private int underMinIsr;

        void add(LeaderStatus leader) {
            led++;
            if (leader.inSync() < leader.replicas()) {
                underReplicated++;
            }
            if (leader.inSync() < leader.minInSync()) {
                underMinIsr++;
            }
        }

        void collect(Samples samples) {
            samples.gauge("mlog_led_partitions", "Partitions that this broker leads.", led);
            samples.gauge(
                    "mlog_under_replicated_partitions",
                    "Partitions led by this broker with a replica outside the ISR, including one that a reassignment adds.",
                    underReplicated);
            samples.gauge(
                    "mlog_under_min_isr_partitions",
                    "Partitions led by this broker whose ISR is smaller than min.insync.replicas.",
                    underMinIsr);
        }
    }
}

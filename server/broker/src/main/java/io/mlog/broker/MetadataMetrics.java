package io.mlog.broker;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicChange;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.services.Feature;
import io.mlog.services.metrics.Samples;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Figures of the cluster as this broker knows it: the leader of the metadata, the number of serving
 * brokers, of partitions without a leader or under reassignment, and of elections. One thread calls
 * {@link #acted}, any thread the other methods.
 */
final class MetadataMetrics implements Feature {
    private final Supplier<QuorumLeadership> leadership;
    private final AtomicLong elections = new AtomicLong();
    private volatile MetadataImage seen = MetadataImage.EMPTY;

    MetadataMetrics(Supplier<QuorumLeadership> leadership) {
        this.leadership = leadership;
    }

    /** Takes a newer image; the first one counts no elections. */
    @Override
    public void acted(MetadataImage image) {
        MetadataImage before = seen;
        if (before.appliedIndex() > 0) {
            long elected = 0;
            for (TopicChange change : TopicChange.between(before, image)) {
                if (change.before() != null && change.after() != null) {
                    elected += elections(change.before(), change.after());
                }
            }
            elections.addAndGet(elected);
        }
        seen = image;
    }

    private static long elections(TopicImage before, TopicImage now) {
        long elected = 0;
        for (int i = 0; i < before.partitions().size(); i++) {
            PartitionImage partition = now.partitions().get(i);
            if (partition.hasLeader()
                    && partition.leaderEpoch() > before.partitions().get(i).leaderEpoch()) {
                elected++;
            }
        }
        return elected;
    }

    @Override
    public void collect(Samples samples) {
        MetadataImage image = seen;
        QuorumLeadership now = leadership.get();
        samples.gauge(
                "mlog_metadata_leader",
                "1 if this broker is the controller.",
                now.leading() ? 1 : 0);
        samples.gauge(
                "mlog_metadata_term",
                "Current Raft term of the metadata quorum.",
                (double) now.term());
        samples.gauge(
                "mlog_metadata_applied_index",
                "Index of the last metadata log entry that this broker has applied.",
                (double) image.appliedIndex());
        samples.gauge(
                "mlog_metadata_level",
                "Metadata version of the cluster; it increases when every broker supports a newer one.",
                image.level());
        samples.counter(
                "mlog_elections",
                "Partition leader elections in the cluster that this broker has observed.",
                (double) elections.get());
        samples.gauge(
                "mlog_brokers_in_service",
                "Brokers that are neither fenced nor shutting down.",
                (double) image.brokers().values().stream().filter(BrokerImage::active).count());
        samples.gauge(
                "mlog_brokers_registered",
                "Brokers registered in the cluster.",
                image.brokers().size());
        int leaderless = 0;
        int moving = 0;
        for (PartitionImage partition : image.summary().unsettled().values()) {
            leaderless += partition.hasLeader() ? 0 : 1;
            moving += partition.isReassigning() ? 1 : 0;
        }
        samples.gauge(
                "mlog_leaderless_partitions",
                "Partitions in the cluster that have no leader.",
                leaderless);
        samples.gauge(
                "mlog_reassigning_partitions",
                "Partitions in the cluster that are being reassigned.",
                moving);
    }
}

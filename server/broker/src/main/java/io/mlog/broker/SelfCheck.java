package io.mlog.broker;

import io.mlog.core.membership.OtherCluster;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.features.FencingRecordService;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.UnopenedReplica;
import io.mlog.services.Feature;
import io.mlog.services.cluster.Health;
import io.mlog.services.cluster.Health.Kind;
import io.mlog.services.cluster.Health.Problem;
import io.mlog.services.metrics.Samples;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.DiskSpace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports the problems of this broker to {@code /ready}, {@code mlog cluster} and {@code mlog why},
 * and as metrics. Each report uses only data in memory: it neither touches the disk nor takes a
 * partition's lock, which a thread may hold while it waits for the disk. Any thread.
 */
final class SelfCheck implements Feature {
    /** Most partitions that a sentence names. */
    private static final int MOST_NAMED = 5;

    private final int self;
    private final DataDirectory directory;
    private final Supplier<Verdict> disk;
    private final HostedPartitions hosted;
    private final FencingRecordService records;
    private final Supplier<MetadataImage> metadata;
    private final Supplier<Optional<OtherCluster>> otherCluster;
    private final MemoryReport memory;
    private final FromImage<List<Problem>> ofPartitions = new FromImage<>(this::partitions);

    /**
     * A check of this broker.
     *
     * @param disk state of the disk
     */
    SelfCheck(
            int self,
            DataDirectory directory,
            Supplier<Verdict> disk,
            HostedPartitions hosted,
            FencingRecordService records,
            Supplier<MetadataImage> metadata,
            Supplier<Optional<OtherCluster>> otherCluster,
            MemoryReport memory) {
        this.memory = memory;
        this.self = self;
        this.directory = directory;
        this.disk = disk;
        this.hosted = hosted;
        this.records = records;
        this.metadata = metadata;
        this.otherCluster = otherCluster;
    }

    Health health() {
        List<Problem> problems = new ArrayList<>();
        boolean split = otherCluster(problems);
        disk(problems);
        if (records.isFenced(Cause.METADATA)) {
            problems.add(
                    new Problem(
                            Kind.CUT_OFF,
                            "writes are rejected because this broker has lost contact with the controller"));
        }
        if (records.isFenced(Cause.RESTORE)) {
            problems.add(
                    new Problem(
                            Kind.RESTORING,
                            "writes are rejected until the cluster is restored from its backup; if 'mlog cluster restore' was interrupted, run it again"));
        }
        boolean serves = descriptors(problems);
        serves &= replicas(problems);
        problems.addAll(ofPartitions.of(metadata.get()));
        problems.addAll(memory.problems());
        return new Health(serves && !split, problems);
    }

    /**
     * Whether this broker is alone in its cluster while another cluster lists it, or has its key.
     */
    private boolean otherCluster(List<Problem> problems) {
        Optional<OtherCluster> other = otherCluster.get();
        if (records.isFenced(Cause.SECOND_CLUSTER)) {
            problems.add(
                    new Problem(
                            Kind.OTHER_CLUSTER,
                            "writes are rejected because another cluster lists this broker's node ID and address; if this broker lost its disk, stop it, move its data directory away and start it with %s; otherwise decommission its node ID in the other cluster"
                                    .formatted(
                                            other.map(it -> "peer=" + it.sender())
                                                    .orElse("a broker of that cluster in peer"))));
            return true;
        }
        if (other.isEmpty()) {
            return false;
        }
        MetadataImage image = metadata.get();
        problems.add(
                new Problem(
                        Kind.OTHER_CLUSTER,
                        "the node at %s belongs to cluster %s, and this broker to cluster %s; if this broker lost its disk, stop it, move its data directory away and start it with peer=%1$s; otherwise correct the peer settings"
                                .formatted(
                                        other.get().sender(),
                                        other.get().clusterId(),
                                        image.clusterId())));
        return other.get().authenticated() && image.brokers().size() == 1;
    }

    private void disk(List<Problem> problems) {
        if (disk.get() == Verdict.STALLED) {
            problems.add(
                    new Problem(
                            Kind.DISK_STALLED,
                            "writes to the disk of %s are stalled: this broker cannot store records"
                                    .formatted(directory.root())));
        } else if (directory.diskSpace().full()) {
            problems.add(
                    new Problem(
                            Kind.DISK_FULL,
                            "the disk of %s is full, so produce requests are rejected: delete topics or records, lower their retention, or add space"
                                    .formatted(directory.root())));
        }
    }

    /** Whether files can be opened. */
    private boolean descriptors(List<Problem> problems) {
        if (!directory.isOutOfDescriptors()) {
            return true;
        }
        problems.add(
                new Problem(
                        Kind.NO_FILE_DESCRIPTORS,
                        "files cannot be opened because no file descriptor is available: raise ulimit -n or LimitNOFILE"));
        return false;
    }

    /** Whether any replica can be used, or there are no replicas. */
    private boolean replicas(List<Problem> problems) {
        TreeMap<String, String> offline = new TreeMap<>();
        for (Partition each : hosted.all()) {
            Optional<String> why = each.offline();
            if (why.isPresent()) {
                offline.put(each.name().toString(), why.get());
            }
        }
        for (UnopenedReplica each : hosted.unopened()) {
            offline.put(each.name().toString(), each.reason());
        }
        int all = hosted.all().size() + hosted.unopened().size();
        if (offline.isEmpty()) {
            return true;
        }
        problems.add(
                new Problem(
                        Kind.OFFLINE_REPLICAS,
                        "%d of %s on this broker %s offline: %s; cause for the first: %s"
                                .formatted(
                                        offline.size(),
                                        Plural.of(all, "replica"),
                                        offline.size() == 1 ? "is" : "are",
                                        names(offline.keySet()),
                                        offline.firstEntry().getValue())));
        return offline.size() < all;
    }

    private List<Problem> partitions(MetadataImage image) {
        List<TopicPartition> leaderless = new ArrayList<>();
        List<TopicPartition> tooFew = new ArrayList<>();
        for (TopicImage topic : image.topicsByName().values()) {
            partitions(topic, leaderless, tooFew);
        }
        List<Problem> problems = new ArrayList<>();
        if (!leaderless.isEmpty()) {
            problems.add(
                    new Problem(
                            Kind.LEADERLESS_PARTITIONS,
                            "no leader for %s: reads and writes fail"
                                    .formatted(names(leaderless))));
        }
        if (!tooFew.isEmpty()) {
            problems.add(
                    new Problem(
                            Kind.TOO_FEW_IN_SYNC,
                            "acks=all is rejected because there are too few in-sync replicas for %s"
                                    .formatted(names(tooFew))));
        }
        return problems;
    }

    private void partitions(
            TopicImage topic, List<TopicPartition> leaderless, List<TopicPartition> tooFew) {
        for (PartitionImage partition : topic.partitions()) {
            if (!partition.hasLeader() && partition.replicas().contains(self)) {
                leaderless.add(new TopicPartition(topic.name(), partition.partition()));
            } else if (partition.leader() == self
                    && partition.isr().size()
                            < topic.minInsyncReplicas(partition.replicationFactor())) {
                tooFew.add(new TopicPartition(topic.name(), partition.partition()));
            }
        }
    }

    private static <T extends Comparable<T>> String names(Collection<T> all) {
        String some =
                all.stream()
                        .sorted()
                        .limit(MOST_NAMED)
                        .map(Object::toString)
                        .collect(Collectors.joining(", "));
        return all.size() > MOST_NAMED
                ? some + " and " + (all.size() - MOST_NAMED) + " more"
                : some;
    }

    @Override
    public void collect(Samples samples) {
        memory.collect(samples);
        DiskSpace.Capacity capacity = directory.diskSpace().capacity();
        samples.gauge(
                "mlog_disk_size_bytes",
                "Size of the file system that holds the data directory.",
                (double) capacity.totalBytes());
        samples.gauge(
                "mlog_disk_free_bytes",
                "Free space on the file system that holds the data directory.",
                (double) capacity.usableBytes());
        samples.gauge(
                "mlog_build_info",
                "Always 1; the version label identifies the build.",
                1,
                "version",
                Version.VERSION);
        Set<Kind> present = EnumSet.noneOf(Kind.class);
        health().problems().forEach(each -> present.add(each.kind()));
        for (Kind kind : Kind.values()) {
            samples.gauge(
                    "mlog_problem",
                    "1 while this broker has a problem of that kind; /ready describes the problem.",
                    present.contains(kind) ? 1 : 0,
                    "kind",
                    kind.name().toLowerCase(Locale.ROOT));
        }
    }
}

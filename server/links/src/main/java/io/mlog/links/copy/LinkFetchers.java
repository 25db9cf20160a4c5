package io.mlog.links.copy;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.source.Sources;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the copy of each link while this broker leads a FOLLOWING partition of that link, and
 * reports on those copies. The monitor guards the changes, and readers take no lock.
 */
public final class LinkFetchers implements Feature {
    private final FeatureContext context;
    private final Sources sources;
    private final FetchBuffers buffers;
    private final Readers readers;
    private final Map<String, LinkCopy> copies = new ConcurrentHashMap<>();
    private volatile Map<Partition, CopiedPartition> led = Map.of();
    private boolean closed;

    public LinkFetchers(FeatureContext context, Sources sources, Readers readers) {
        this.context = context;
        this.readers = readers;
        this.sources = sources;
        this.buffers = new FetchBuffers(context.memory());
    }

    @Override
    public synchronized void acted(MetadataImage image) {
        if (closed) {
            return;
        }
        Map<Partition, CopiedPartition> nowLed = new HashMap<>();
        Set<String> ended = new HashSet<>(copies.keySet());
        for (Link link : image.links().all()) {
            Set<CopiedPartition> following = new HashSet<>();
            Set<Integer> leaders = new HashSet<>();
            for (TopicImage topic : topics(image, link.name())) {
                List<CopiedPartition> own = ledPartitions(topic);
                own.forEach(partition -> nowLed.put(partition.local(), partition));
                if (image.links().topic(topic.id()).orElseThrow().state() == LinkState.FOLLOWING) {
                    following.addAll(own);
                    topic.partitions().forEach(partition -> leaders.add(partition.leader()));
                }
            }
            if (!following.isEmpty()) {
                leaders.retainAll(image.brokers().keySet());
                long bytesPerSecond =
                        link.bytesPerSecond() == Link.UNLIMITED
                                ? 0
                                : Math.max(1, link.bytesPerSecond() / leaders.size());
                copies.computeIfAbsent(
                                link.name(),
                                _ -> new LinkCopy(context, sources, buffers, readers, link))
                        .update(link, following, bytesPerSecond);
                ended.remove(link.name());
            }
        }
        ended.forEach(name -> Objects.requireNonNull(copies.remove(name)).close());
        led = nowLed;
    }

    /** The partitions of the link that this broker leads, in any state. Does not block. */
    public DescribeLinkedPartitions.Response progress(String link) {
        MetadataImage image = context.log().image();
        long nowMs = context.timer().nowMs();
        return new DescribeLinkedPartitions.Response(
                topics(image, link).stream()
                        .flatMap(topic -> ledPartitions(topic).stream())
                        .flatMap(partition ->
                                partition
                                        .local()
                                        .linked()
                                        .position()
                                        .map(position ->
                                                partition.describe(position, image.links(), nowMs))
                                        .stream())
                        .toList());
    }

    static List<TopicImage> topics(MetadataImage image, String link) {
        return image.links().topicsOf(link).stream()
                .flatMap(topic -> image.topic(topic.id()).stream())
                .toList();
    }

    private List<CopiedPartition> ledPartitions(TopicImage topic) {
        List<CopiedPartition> partitions = new ArrayList<>();
        for (int index = 0; index < topic.partitions().size(); index++) {
            if (topic.partitions().get(index).leader() == context.self().brokerId()) {
                Partition local = context.hosted().find(new TopicPartition(topic.name(), index));
                if (local != null && local.topicId().equals(topic.id())) {
                    CopiedPartition known = led.get(local);
                    partitions.add(
                            known != null
                                    ? known
                                    : new CopiedPartition(local, context.timer().nowMs()));
                }
            }
        }
        return partitions;
    }

    @Override
    public void collect(Samples samples) {
        copies.values().forEach(copy -> CopyReport.collect(copy, samples));
    }

    @Override
    public void report(FindingReport report) {
        CopyReport.reportPauses(context.log().image().links(), report);
        CopyReport.reportStops(context.log().image(), report);
        for (LinkCopy copy : copies.values()) {
            CopyReport.reportFailures(copy, report);
            CopyReport.reportSkips(copy, report);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        LinkCopy.awaitEnd(copies.values().stream().map(LinkCopy::close).toList());
    }
}

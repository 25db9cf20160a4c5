package io.mlog.broker.history;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.InternalTopics;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.services.cluster.HistoryService;
import io.mlog.services.cluster.HistoryService.Period;
import io.mlog.services.cluster.HistoryService.Selection;
import io.mlog.services.cluster.HistoryService.Timeline;
import io.mlog.services.security.Caller;
import io.mlog.storage.file.DiskSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Takes the samples of one broker, and reads them back. One thread; blocks. */
final class Sampler {
    /** A reader gets a new sample if the last one is older than this. */
    private static final long FRESH_MS = 2000;

    private static final List<Metric> OF_TOPICS =
            List.of(Metric.BYTES_IN, Metric.BYTES_OUT, Metric.SIZE);
    private static final List<Metric> OF_BROKER =
            List.of(
                    Metric.BYTES_IN,
                    Metric.BYTES_OUT,
                    Metric.DISK_USED,
                    Metric.DISK_SIZE,
                    Metric.PRODUCE_P50,
                    Metric.PRODUCE_P99);

    private final History.Sources sources;
    private final FeatureContext broker;
    private final SeriesStore store;
    private final ProduceLatency latency;
    private long sampledMs;
    private boolean empty = true;

    private static final class Sums {
        long inBytes;
        long outBytes;
        long sizeBytes;
    }

    /** {@code startedMs} is a time of the broker's timer. */
    Sampler(History.Sources sources, long startedMs) {
        this.sources = sources;
        this.broker = sources.broker();
        this.sampledMs = startedMs;
        this.store =
                new SeriesStore(
                        broker.memory(),
                        sources.clock().millis() - (broker.timer().nowMs() - startedMs));
        this.latency = new ProduceLatency(sources.requests());
    }

    /** The periodic sample. */
    void sampleAll() {
        sampleBroker();
        sampleGroups(_ -> true);
        MetadataImage image = broker.log().image();
        store.removeIf(key ->
                !key.metric().isOfGroup()
                        && !key.name().isEmpty()
                        && image.topic(key.name()).isEmpty());
        store.expire();
        shrink();
    }

    /** Returns borrowed memory. */
    void shrink() {
        store.shrink();
    }

    Timeline read(Selection selection, Caller caller) {
        if (empty || broker.timer().nowMs() - sampledMs >= FRESH_MS) {
            sampleBroker();
        }
        List<SeriesStore.Key> keys = new ArrayList<>();
        if (selection.broker()
                && caller.may(
                        Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
            OF_BROKER.forEach(metric -> keys.add(new SeriesStore.Key(metric, "")));
        }
        selection.topics().stream()
                .filter(topic -> !topic.isEmpty() && caller.sees(topic))
                .forEach(topic ->
                        OF_TOPICS.forEach(metric -> keys.add(new SeriesStore.Key(metric, topic))));
        List<String> groups =
                selection.groups().stream()
                        .filter(group -> caller.may(Operation.DESCRIBE, ResourceType.GROUP, group))
                        .toList();
        if (!groups.isEmpty()) {
            sampleGroups(groups::contains);
            for (String group : groups) {
                keys.add(new SeriesStore.Key(Metric.LAG, group));
                keys.add(new SeriesStore.Key(Metric.PARTIAL_LAG, group));
            }
        }
        return store.read(selection.period(), keys, caller::sees);
    }

    private void sampleBroker() {
        long nowMs = broker.timer().nowMs();
        long elapsedMs = Math.max(1, nowMs - sampledMs);
        sampledMs = nowMs;
        empty = false;
        // A sample that is taken at the end of an interval belongs to that interval.
        store.begin(
                sources.clock().millis() - Math.min(elapsedMs, Period.HOUR.stepMs) / 2, elapsedMs);
        topics().forEach((topic, sums) -> {
            store.record(new SeriesStore.Key(Metric.BYTES_IN, topic), (double) sums.inBytes);
            store.record(new SeriesStore.Key(Metric.BYTES_OUT, topic), (double) sums.outBytes);
            store.record(new SeriesStore.Key(Metric.SIZE, topic), (double) sums.sizeBytes);
            if (!InternalTopics.contains(topic)) {
                store.record(new SeriesStore.Key(Metric.BYTES_IN, ""), (double) sums.inBytes);
                store.record(new SeriesStore.Key(Metric.BYTES_OUT, ""), (double) sums.outBytes);
            }
        });
        DiskSpace.Capacity disk = broker.directory().diskSpace().capacity();
        store.record(new SeriesStore.Key(Metric.DISK_USED, ""), (double) disk.usedBytes());
        store.record(
                new SeriesStore.Key(Metric.DISK_SIZE, ""),
                (double) (disk.usedBytes() + disk.usableBytes()));
        latency.sample(store);
    }

    /** A topic's size is that of its leaders' logs, so that the brokers' values add up. */
    private Map<String, Sums> topics() {
        Map<String, Sums> topics = new HashMap<>();
        for (Partition partition : broker.hosted().all()) {
            Sums sums = topics.computeIfAbsent(partition.name().topic(), _ -> new Sums());
            sums.inBytes += partition.traffic().takeInBytes();
            sums.outBytes += partition.traffic().takeOutBytes();
            if (partition.writer().leaderEpoch() != PartitionWriter.NOT_LEADING) {
                sums.sizeBytes += partition.log().sizeBytes();
            }
        }
        return topics;
    }

    private void sampleGroups(Predicate<String> wanted) {
        new LagWalk(sources, _ -> true, this::record).run(wanted);
    }

    private void record(LagSum sum) {

        HistoryService.GroupTotal total = sum.total();
        store.record(
                new SeriesStore.Key(sum.isKnown() ? Metric.LAG : Metric.PARTIAL_LAG, total.group()),
                (double) total.records(),
                (double) total.records(),
                sum.topics());
    }
}

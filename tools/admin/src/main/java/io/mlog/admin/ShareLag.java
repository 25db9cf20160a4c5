package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.PartitionOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Expresses a share group's progress as a lag: the start offset takes the place of the committed
 * offset, and the backlog that of the lag in records.
 */
record ShareLag(DescribeGroup.Response group, ShareProgress progress) {
    /** For this long after its creation, a group is checked for records that it has skipped. */
    private static final long NEW_MS = 24 * 3_600_000;

    /** The epoch of a group's first assignment. */
    private static final int FIRST_EPOCH = 2;

    /** The offsets about which {@link #complete} needs a response to DescribeLag. */
    Stream<PartitionOffset> offsets(long nowMs) {
        boolean isNew = startedAtLatestMs(nowMs).isPresent();
        return progress.partitions().stream()
                .filter(each -> each.deliveries().isPresent())
                .flatMap(each ->
                        isNew
                                ? Stream.of(at(each, each.startOffset()), at(each, 0))
                                : Stream.of(at(each, each.startOffset())));
    }

    GroupLag complete(Map<PartitionOffset, DescribeLag.Lag> known, long nowMs) {
        Map<TopicPartition, DescribeLag.Lag> lags = new HashMap<>();
        Set<TopicPartition> skipped = new HashSet<>();
        long startedMs = startedAtLatestMs(nowMs).orElse(Long.MIN_VALUE);
        for (ShareProgress.Partition each : progress.partitions()) {
            DescribeLag.Lag lag = known.get(at(each, each.startOffset()));
            if (lag == null || each.deliveries().isEmpty()) {
                continue;
            }
            lags.put(each.partition(), withBacklog(lag, each.deliveries().get().backlog()));
            DescribeLag.Lag oldest = known.get(at(each, 0));
            if (oldest != null
                    && each.startOffset() > oldest.start()
                    && oldest.nextMs().orElse(Long.MAX_VALUE) < startedMs) {
                skipped.add(each.partition());
            }
        }
        return new GroupLag(
                group,
                lags,
                nowMs,
                Optional.of(
                        new ShareProgress(
                                progress.partitions(),
                                progress.error(),
                                progress.configs(),
                                progress.deadLetters(),
                                skipped)));
    }

    private DescribeLag.Lag withBacklog(DescribeLag.Lag lag, long backlog) {
        return new DescribeLag.Lag(
                lag.at(),
                lag.start(),
                lag.end(),
                backlog,
                backlog > 0 ? lag.nextMs() : OptionalLong.empty(),
                lag.heldBack() && hasConfig("share.isolation.level", "read_committed"),
                lag.gaps(),
                lag.readOnly());
    }

    /**
     * When the first member joined, if the group is new and started at the latest offset. The first
     * start offset is not stored, so it is inferred from the config and the group's events.
     */
    private OptionalLong startedAtLatestMs(long nowMs) {
        List<DescribeGroup.Event> events = eventsSinceCreation();
        if (!hasConfig("share.auto.offset.reset", "latest")
                || events.stream().anyMatch(event -> event.kind().equals("OFFSETS_RESET"))) {
            return OptionalLong.empty();
        }
        return events.stream()
                .filter(event -> event.kind().equals("REBALANCED"))
                .limit(1)
                .filter(event -> event.epoch() <= FIRST_EPOCH && nowMs - event.atMs() < NEW_MS)
                .mapToLong(DescribeGroup.Event::atMs)
                .findFirst();
    }

    /** Omits the events of a deleted group that had the same name. */
    private List<DescribeGroup.Event> eventsSinceCreation() {
        List<DescribeGroup.Event> events = group.events();
        int deleted =
                events.stream().map(DescribeGroup.Event::kind).toList().lastIndexOf("DELETED");
        return events.subList(deleted + 1, events.size());
    }

    private boolean hasConfig(String name, String value) {
        return value.equalsIgnoreCase(progress.configs().get(name));
    }

    private static PartitionOffset at(ShareProgress.Partition partition, long offset) {
        return new PartitionOffset(
                partition.partition().topic(),
                partition.partition().partition(),
                Math.max(0, offset));
    }
}

package io.mlog.admin.why;

import io.mlog.client.why.GroupOverview;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A group's lag in records and in time, and its causes. The lag of a share group is its backlog,
 * and is measured at its start offsets.
 *
 * @param lags the lag of each partition that has a committed offset or a start offset, and whose
 *     leader responded. The {@link #uncommitted} partitions are included with a lag of 0.
 * @param nowMs the time of the query, in ms since the epoch
 * @param share the deliveries of a share group; empty for other groups
 */
public record GroupLag(
        DescribeGroup.Response group,
        Map<TopicPartition, DescribeLag.Lag> lags,
        long nowMs,
        Optional<ShareProgress> share) {
    public GroupLag {
        lags = PartitionLags.of(lags);
    }

    /** Creates the lag of a group that is not a share group. */
    public GroupLag(
            DescribeGroup.Response group, Map<TopicPartition, DescribeLag.Lag> lags, long nowMs) {
        this(group, lags, nowMs, Optional.empty());
    }

    private Map<TopicPartition, DescribeLag.Lag> own() {
        return PartitionLags.of(lags).own();
    }

    /** The total lag in records. */
    public long records() {
        return own().values().stream().mapToLong(DescribeLag.Lag::records).sum();
    }

    /**
     * The number of offsets in each partition of the group's topics that has records but no
     * committed offset. The totals leave them out, because the consumer decides where it starts.
     */
    public Map<TopicPartition, Long> uncommitted() {
        Map<TopicPartition, Long> held = new TreeMap<>();
        if (share.isEmpty()) {
            lags.forEach((partition, lag) ->
                    held.put(partition, OffsetGap.records(lag.gaps(), lag.start(), lag.end())));
            group.offsets().forEach(each -> held.remove(each.partition()));
        }
        return held;
    }

    /**
     * Whether the totals leave out partitions, because they are {@link #uncommitted} or their lag
     * could not be read.
     */
    public boolean isPartial() {
        // Without an unread lag, every committed partition has an entry.
        return hasUnreadLag() || (share.isEmpty() && lags.size() > group.offsets().size());
    }

    /** Whether the lag of some partitions could not be read. */
    public boolean hasUnreadLag() {
        return share.map(progress ->
                        progress.error().isPresent()
                                || progress.partitions().stream()
                                        .anyMatch(each -> each.error().isPresent()))
                .orElseGet(() ->
                        group.offsets().stream()
                                .anyMatch(each -> !lags.containsKey(each.partition())));
    }

    /** The age of the oldest record that the group will read next; 0 if there is no lag. */
    public long waitingMs() {
        return own().keySet().stream().mapToLong(this::waitingMs).max().orElse(0);
    }

    /**
     * The age of the next record that the group will read in one partition; 0 if there is no lag. A
     * share group's delivery delay does not count.
     */
    public long waitingMs(TopicPartition partition) {
        DescribeLag.Lag lag = lags.get(partition);
        long delayMs = share.map(ShareProgress::deliveryDelayMs).orElse(0L);
        return lag == null ? 0 : Math.max(0, nowMs - lag.nextMs().orElse(nowMs) - delayMs);
    }

    /** Every partition that has a committed offset or is assigned to a member, in sorted order. */
    public List<GroupOverview.Place> places() {
        Map<TopicPartition, Long> ends = new HashMap<>();
        Map<TopicPartition, List<OffsetGap>> gaps = new HashMap<>();
        Set<TopicPartition> drained = new HashSet<>();
        Map<TopicPartition, DescribeLag.Lag> shown = new HashMap<>(own());
        group.members().stream()
                .flatMap(member -> member.assigned().stream())
                .forEach(partition -> shown.computeIfAbsent(partition, lags::get));
        shown.forEach((partition, lag) -> {
            ends.put(partition, lag.end());
            gaps.put(partition, lag.gaps());
            if (lag.records() == 0 && lag.at().offset() < lag.end()) {
                drained.add(partition);
            }
        });
        return new GroupOverview(group, ends, drained, Set.of(), gaps).places();
    }

    /** The causes of the lag, one finding per cause, most severe first. */
    public List<Finding> findings() {
        return Diagnosis.findings(Symptoms.without(diagnoses()));
    }

    /** The findings with their commands, including those that another finding explains. */
    public List<Diagnosis> diagnoses() {
        return share.map(progress ->
                        ShareCause.of(this, progress).stream()
                                .map(cause -> cause.diagnosis(group.group()))
                                .toList())
                .orElseGet(
                        () -> new GroupFindings(this).all().stream().map(Diagnosis::of).toList());
    }
}

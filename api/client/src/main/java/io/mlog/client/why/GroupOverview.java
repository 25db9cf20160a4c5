package io.mlog.client.why;

import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * A group and the high watermarks of its partitions.
 *
 * @param group the group as described by its coordinator
 * @param ends the high watermark of each partition whose leader responded
 * @param drained the partitions in which only transaction markers and aborted records remain to be
 *     read
 * @param heldBack the partitions in which the group has read all committed records up to an open
 *     transaction
 * @param gaps the offsets that restores have skipped, in the partitions that have a lag
 */
public record GroupOverview(
        DescribeGroup.Response group,
        Map<TopicPartition, Long> ends,
        Set<TopicPartition> drained,
        Set<TopicPartition> heldBack,
        Map<TopicPartition, List<OffsetGap>> gaps) {
    public GroupOverview {
        ends = Map.copyOf(ends);
        drained = Set.copyOf(drained);
        heldBack = Set.copyOf(heldBack);
        gaps = Map.copyOf(gaps);
    }

    /** Creates an overview of a group whose partitions contain no transactions. */
    public GroupOverview(DescribeGroup.Response group, Map<TopicPartition, Long> ends) {
        this(group, ends, Set.of(), Set.of(), Map.of());
    }

    /**
     * A partition with the group's position in it.
     *
     * @param committed the next offset to read; empty when nothing was committed
     * @param committedAtMs time of that commit, ms since the epoch; -1 when unknown
     * @param end its high watermark; empty when unknown
     * @param member the member that reads it; empty when there is none
     * @param drained whether only markers and aborted records lie between the offset and the end
     * @param gaps the offsets that restores have skipped
     */
    public record Place(
            TopicPartition partition,
            OptionalLong committed,
            long committedAtMs,
            OptionalLong end,
            Optional<DescribeGroup.Member> member,
            boolean drained,
            List<OffsetGap> gaps) {
        public Place {
            gaps = List.copyOf(gaps);
        }

        /**
         * Number of records that the group has not read, as far as it is known; negative when the
         * committed offset lies beyond the end.
         */
        public OptionalLong lag() {
            if (committed.isEmpty() || end.isEmpty()) {
                return OptionalLong.empty();
            }
            long from = committed.getAsLong();
            long to = end.getAsLong();
            return OptionalLong.of(drained ? 0 : to - from - OffsetGap.skipped(gaps, from, to));
        }

        /** What to do about a committed offset that lies beyond the end; empty when it does not. */
        public Optional<String> beyondEnd() {
            long lag = lag().orElse(0);
            return lag < 0
                    ? Optional.of(
                            "The committed offset of %s, %s, is %s past the end of the log, for example because the topic was recreated. Reset it with mlog group seek."
                                    .formatted(partition, committed.orElseThrow(), -lag))
                    : Optional.empty();
        }
    }

    /** Every partition that has a committed offset or is assigned to a member, in sorted order. */
    public List<Place> places() {
        Map<TopicPartition, DescribeGroup.Offset> offsets = new HashMap<>();
        group.offsets().forEach(each -> offsets.put(each.partition(), each));
        Map<TopicPartition, DescribeGroup.Member> readers = new HashMap<>();
        group.members().forEach(each -> each.assigned().forEach(of -> readers.put(of, each)));
        TreeSet<TopicPartition> all =
                new TreeSet<>(
                        Comparator.comparing(TopicPartition::topic)
                                .thenComparingInt(TopicPartition::partition));
        all.addAll(offsets.keySet());
        all.addAll(readers.keySet());
        List<Place> places = new ArrayList<>();
        for (TopicPartition each : all) {
            DescribeGroup.Offset offset = offsets.get(each);
            Long end = ends.get(each);
            places.add(
                    new Place(
                            each,
                            offset == null
                                    ? OptionalLong.empty()
                                    : OptionalLong.of(offset.offset()),
                            offset == null ? -1 : offset.committedAtMs(),
                            end == null ? OptionalLong.empty() : OptionalLong.of(end),
                            Optional.ofNullable(readers.get(each)),
                            drained.contains(each),
                            gaps.getOrDefault(each, List.of())));
        }
        return places;
    }

    /**
     * Groups have no ID. This text stands in for one while the group is idle: it changes with the
     * group's type and with every commit.
     */
    public String fingerprint() {
        return group.groupType() + Set.copyOf(group.offsets()).hashCode();
    }
}

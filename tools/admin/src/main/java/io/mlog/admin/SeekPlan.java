package io.mlog.admin;

import io.mlog.admin.why.ShareProgress;
import io.mlog.client.AdminClient;
import io.mlog.client.ShareStart;
import io.mlog.client.StartAt;
import io.mlog.client.why.GroupOverview;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.PartitionOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A planned reset of a group's committed offsets, or of a share group's start offsets. The whole
 * plan is computed before any offset is changed. Immutable.
 */
public record SeekPlan(String group, List<Move> moves) {
    public SeekPlan {
        moves = List.copyOf(moves);
    }

    /**
     * The change for one partition.
     *
     * @param from the current committed offset; empty if there is none
     * @param to the new committed offset, which is the next offset to read
     */
    public record Move(TopicPartition partition, OptionalLong from, long to) {}

    /**
     * Looks up the group's current and target offsets.
     *
     * @param topic empty for all topics for which the group has committed offsets
     * @param partitions empty for all partitions
     * @throws MlogException if the group has members, there are no offsets to set, or an offset is
     *     out of range
     */
    public static SeekPlan of(
            AdminClient admin,
            String group,
            Optional<String> topic,
            Set<Integer> partitions,
            StartAt where) {
        Map<TopicPartition, Long> committed = committed(admin, group, topic.isPresent());
        List<TopicPartition> wanted =
                topic.map(name -> partitionsOf(admin, name))
                        .orElseGet(() -> committed.keySet().stream().sorted().toList());
        List<Move> moves = new ArrayList<>();
        for (TopicPartition partition : wanted) {
            if (partitions.isEmpty() || partitions.contains(partition.partition())) {
                Long from = committed.get(partition);
                moves.add(
                        new Move(
                                partition,
                                from == null || from < 0
                                        ? OptionalLong.empty()
                                        : OptionalLong.of(from),
                                target(admin, partition, where)));
            }
        }
        if (moves.isEmpty()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    topic.isPresent()
                            ? "%s has no partition %s".formatted(topic.get(), partitions)
                            : "group '%s' has no committed offsets: specify a topic with --topic"
                                    .formatted(group));
        }
        return new SeekPlan(group, moves);
    }

    /** Sets the offsets. */
    public void carryOut(AdminClient admin) {
        admin.setOffsets(
                group,
                moves.stream()
                        .map(move ->
                                new PartitionOffset(
                                        move.partition().topic(),
                                        move.partition().partition(),
                                        move.to()))
                        .toList());
    }

    private static Map<TopicPartition, Long> committed(
            AdminClient admin, String group, boolean mayBeNew) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        try {
            GroupOverview overview = admin.describeGroup(group);
            int members = overview.group().members().size();
            if (members > 0) {
                throw new MlogException(
                        ErrorCode.NON_EMPTY_GROUP,
                        "cannot reset the offsets of group '%s' while it has %s: stop its consumers first"
                                .formatted(group, Plural.of(members, "member")));
            }
            for (DescribeGroup.Offset offset : overview.group().offsets()) {
                offsets.put(offset.partition(), offset.offset());
            }
            if (ShareProgress.appliesTo(overview.group())) {
                for (DescribeShareOffsets.StartOffset each : ShareStart.offsets(admin, group)) {
                    offsets.put(
                            new TopicPartition(each.topic(), each.partition()), each.startOffset());
                }
            }
        } catch (MlogException e) {
            if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND || !mayBeNew) {
                throw e;
            }
        }
        return offsets;
    }

    private static List<TopicPartition> partitionsOf(AdminClient admin, String topic) {
        return admin.describeTopic(topic).partitions().stream()
                .map(each -> new TopicPartition(topic, each.partition()))
                .sorted()
                .toList();
    }

    private static long target(AdminClient admin, TopicPartition partition, StartAt where) {
        long start = offset(admin, partition, new ListOffsets.At.Earliest()).orElse(0);
        long end = offset(admin, partition, new ListOffsets.At.Latest()).orElse(start);
        if (where instanceof StartAt.Beginning) {
            return start;
        }
        if (where instanceof StartAt.End) {
            return end;
        }
        if (where instanceof StartAt.Time time) {
            return offset(admin, partition, new ListOffsets.At.AtOrAfter(time.timestampMs()))
                    .orElse(end);
        }
        if (!(where instanceof StartAt.Offset wanted)) {
            throw new IllegalArgumentException("a group's offsets cannot be reset to " + where);
        }
        long last =
                admin.listOffset(partition, new ListOffsets.At.Latest(), true).offset().orElse(end);
        if (wanted.offset() < start || wanted.offset() > last) {
            throw new MlogException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "the valid offsets of %s are %s to %s, so %s is out of range; no offsets were changed"
                            .formatted(partition, start, last, wanted.offset()));
        }
        return wanted.offset();
    }

    private static OptionalLong offset(
            AdminClient admin, TopicPartition partition, ListOffsets.At at) {
        return admin.listOffset(partition, at).offset();
    }
}

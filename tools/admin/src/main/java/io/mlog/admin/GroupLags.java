package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.PartitionLags;
import io.mlog.admin.why.ShareProgress;
import io.mlog.client.Chunks;
import io.mlog.client.ClusterCaller;
import io.mlog.client.ClusterQueries;
import io.mlog.client.Deadline;
import io.mlog.client.LiveNodes;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.Plural;
import io.mlog.model.ReplayGroups;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListGroupLags;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.PartitionOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Gets committed offsets from the coordinators, and their lag from leaders. Blocks; one use. */
final class GroupLags {
    private static final int GROUPS_AT_ONCE = 32;

    private final ClusterCaller caller;
    private final LiveNodes nodes;
    private final Set<String> incomplete = new TreeSet<>();
    private final Set<String> responded = new TreeSet<>();
    private int denied;

    GroupLags(ClusterCaller caller, LiveNodes nodes) {
        this.caller = caller;
        this.nodes = nodes;
    }

    GroupLag one(String group) {
        return one(caller.await(caller.call(new DescribeGroup.Request(group))));
    }

    GroupLag one(DescribeGroup.Response group) {
        return lags(List.of(group)).get(0);
    }

    /** As {@link #all}, with the reasons why groups may be missing. */
    GroupList<GroupLag> list(Predicate<ListGroups.Group> wanted) {
        Optional<List<DescribeTopic.Partition>> coordinated = offsetsPartitions();
        return new GroupList<>(all(wanted), gaps(coordinated));
    }

    /** The furthest behind first; without groups that vanish or move meanwhile. */
    List<GroupLag> all(Predicate<ListGroups.Group> wanted) {
        Map<String, DescribeGroup.Response> groups = new TreeMap<>();
        var lists = listGroups();
        nodes.members().stream()
                .filter(node -> node.state().equals("up") && !lists.containsKey(node))
                .forEach(node -> incomplete.add(node.id()));
        lists.forEach((node, listed) ->
                describe(node, listed.groups().stream().filter(wanted).toList())
                        .forEach(group -> groups.put(group.group(), group)));
        record Ranked(GroupLag lag, long waitingMs, long records) {}
        return lags(groups.values()).stream()
                .map(lag -> new Ranked(lag, lag.waitingMs(), lag.records()))
                .sorted(
                        Comparator.comparingLong(Ranked::waitingMs)
                                .thenComparingLong(Ranked::records)
                                .reversed())
                .map(Ranked::lag)
                .toList();
    }

    /**
     * By name. The groups of a broker that cannot estimate them, such as an older one, are
     * irregular.
     */
    GroupList<LagEstimate> estimates(Optional<String> topic, boolean inTime) {
        Optional<List<DescribeTopic.Partition>> coordinated = offsetsPartitions();
        Map<DescribeCluster.Node, ListGroupLags.Response> replies = totals(topic);
        Map<String, ListGroupLags.Group> totals = new HashMap<>();
        replies.values()
                .forEach(reply -> reply.groups().forEach(each -> totals.put(each.group(), each)));
        Map<PartitionOffset, DescribeLag.Lag> known =
                inTime
                        ? lagsAt(totals.values().stream().flatMap(each -> each.behind().stream()))
                        : Map.of();
        long nowMs = System.currentTimeMillis();
        Map<String, LagEstimate> estimates = new TreeMap<>();
        listGroups()
                .forEach((node, listed) -> {
                    for (ListGroups.Group group : listed.groups()) {
                        ListGroupLags.Group total = totals.get(group.group());
                        if (total != null) {
                            long oldestMs =
                                    total.behind().stream()
                                            .map(known::get)
                                            .filter(Objects::nonNull)
                                            .flatMapToLong(lag -> lag.nextMs().stream())
                                            .min()
                                            .orElse(nowMs);
                            estimates.put(
                                    group.group(),
                                    new LagEstimate(
                                            group,
                                            total.records(),
                                            Math.max(0, nowMs - oldestMs),
                                            total.irregular(),
                                            total.committedAtMs()));
                        } else if (topic.isEmpty() || !replies.containsKey(node)) {
                            estimates.put(
                                    group.group(),
                                    new LagEstimate(group, 0, 0, !replies.containsKey(node), 0));
                        }
                    }
                });
        return new GroupList<>(List.copyOf(estimates.values()), gaps(coordinated));
    }

    private Map<DescribeCluster.Node, ListGroups.Response> listGroups() {
        var lists = nodes.ask(new ListGroups.Request());
        lists.keySet().forEach(node -> responded.add(node.id()));
        return lists;
    }

    /** The partitions whose leaders are the coordinators; empty if they cannot be described. */
    private Optional<List<DescribeTopic.Partition>> offsetsPartitions() {
        String topic = InternalTopics.CONSUMER_OFFSETS;
        if (!nodes.may(Operation.DESCRIBE, ResourceType.TOPIC, topic)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    caller.await(caller.topic(topic, false, caller.requestDeadline()))
                            .partitions());
        } catch (MlogException e) {
            return e.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    ? Optional.of(List.of())
                    : Optional.empty();
        }
    }

    /** Without the partitions, any broker that has not responded may be a coordinator. */
    private List<String> gaps(Optional<List<DescribeTopic.Partition>> partitions) {
        List<Optional<String>> coordinators =
                partitions
                        .map(all -> all.stream().map(DescribeTopic.Partition::leaderNodeId))
                        .orElseGet(
                                () -> nodes.members().stream().map(node -> Optional.of(node.id())))
                        .toList();
        List<String> silent =
                coordinators.stream()
                        .flatMap(Optional::stream)
                        .filter(node -> !responded.contains(node) || incomplete.contains(node))
                        .distinct()
                        .sorted()
                        .toList();
        long leaderless = coordinators.stream().filter(Optional::isEmpty).count();
        List<String> gaps = new ArrayList<>();
        if (!silent.isEmpty()) {
            gaps.add(
                    "The groups of %s are unknown right now. To see why, run mlog why cluster."
                            .formatted(String.join(", ", silent)));
        }
        if (leaderless > 0) {
            gaps.add(
                    "Some groups are unknown, because %s of %s cannot elect a leader. Start the brokers that host the replicas."
                            .formatted(
                                    Plural.of(leaderless, "partition"),
                                    InternalTopics.CONSUMER_OFFSETS));
        }
        return gaps;
    }

    private Map<DescribeCluster.Node, ListGroupLags.Response> totals(Optional<String> topic) {
        try {
            return nodes.ask(new ListGroupLags.Request(topic));
        } catch (MlogException noResponse) {
            return Map.of();
        }
    }

    /** The number of listed groups that the caller may not describe. */
    int denied() {
        return denied;
    }

    /** The ids of the nodes whose groups {@link #all} may lack. */
    Set<String> incomplete() {
        return incomplete;
    }

    private List<DescribeGroup.Response> describe(
            DescribeCluster.Node node, List<ListGroups.Group> groups) {
        List<DescribeGroup.Response> found = new ArrayList<>();
        for (List<ListGroups.Group> some : Chunks.of(groups, GROUPS_AT_ONCE)) {
            for (var query :
                    some.stream()
                            .map(each -> nodes.send(node, new DescribeGroup.Request(each.group())))
                            .toList()) {
                try {
                    found.add(caller.await(query));
                } catch (MlogException e) {
                    if (e.code() == ErrorCode.GROUP_AUTHORIZATION_FAILED) {
                        denied++;
                    } else if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                        incomplete.add(node.id());
                    }
                    if (e.code() == ErrorCode.BROKER_NOT_AVAILABLE) {
                        return found;
                    }
                }
            }
        }
        return found;
    }

    private List<GroupLag> lags(Collection<DescribeGroup.Response> groups) {
        List<ShareLag> shares =
                new ShareQuery(caller, nodes)
                        .run(groups.stream().filter(ShareProgress::appliesTo).toList());
        Map<String, Integer> counts = partitionCounts(groups.stream().flatMap(GroupLags::topics));
        long beganMs = System.currentTimeMillis();
        List<PartitionOffset> starts = uncommitted(groups, counts);
        Map<PartitionOffset, DescribeLag.Lag> known =
                lagsAt(
                        Stream.of(
                                        groups.stream().flatMap(GroupLags::offsets),
                                        starts.stream(),
                                        shares.stream().flatMap(share -> share.offsets(beganMs)))
                                .flatMap(Function.identity()));
        Map<String, Map<TopicPartition, DescribeLag.Lag>> shared = withoutCommit(starts, known);
        long nowMs = System.currentTimeMillis();
        return Stream.concat(
                        groups.stream()
                                .filter(group -> !ShareProgress.appliesTo(group))
                                .map(group -> lag(group, shared, known, nowMs)),
                        shares.stream().map(share -> share.complete(known, nowMs)))
                .toList();
    }

    Map<PartitionOffset, DescribeLag.Lag> lagsAt(Stream<PartitionOffset> offsets) {
        Map<PartitionOffset, DescribeLag.Lag> known = new HashMap<>();
        for (List<PartitionOffset> some :
                Chunks.of(offsets.distinct().toList(), DescribeLag.MAX_OFFSETS)) {
            nodes.ask(new DescribeLag.Request(some, false))
                    .values()
                    .forEach(reply -> reply.lags().forEach(lag -> known.put(lag.at(), lag)));
        }
        return known;
    }

    /** Omits the topics that cannot be described now, such as deleted ones. */
    Map<String, Integer> partitionCounts(Stream<String> topics) {
        Map<String, Integer> counts = new ConcurrentHashMap<>();
        Deadline deadline = Deadline.in(ClusterQueries.NODE_MS, caller.clock());
        for (List<String> some : Chunks.of(topics.distinct().toList(), GROUPS_AT_ONCE)) {
            some.stream()
                    .map(name ->
                            caller.topic(name, false, deadline)
                                    .thenAccept(
                                            topic -> counts.put(name, topic.partitions().size())))
                    .toList()
                    .forEach(described ->
                            caller.await(described.handle((done, failure) -> failure == null)));
        }
        return counts;
    }

    private static Stream<String> topics(DescribeGroup.Response group) {
        return ShareProgress.appliesTo(group) || ReplayGroups.contains(group.group())
                ? Stream.empty()
                : Stream.concat(
                                group.offsets().stream().map(DescribeGroup.Offset::partition),
                                group.members().stream()
                                        .flatMap(member -> member.assigned().stream()))
                        .map(TopicPartition::topic)
                        .distinct();
    }

    /** The first offset of each partition in which a group of its topic has no commit. */
    private static List<PartitionOffset> uncommitted(
            Collection<DescribeGroup.Response> groups, Map<String, Integer> counts) {
        Map<String, Integer> readers = new HashMap<>();
        Map<TopicPartition, Integer> commits = new HashMap<>();
        for (DescribeGroup.Response group : groups) {
            List<String> topics = topics(group).toList();
            topics.forEach(topic -> readers.merge(topic, 1, Integer::sum));
            if (!topics.isEmpty()) {
                group.offsets().forEach(each -> commits.merge(each.partition(), 1, Integer::sum));
            }
        }
        return readers.keySet().stream()
                .flatMap(topic -> starts(topic, counts))
                .filter(each ->
                        commits.getOrDefault(each.topicPartition(), 0)
                                < readers.getOrDefault(each.topic(), 0))
                .toList();
    }

    static Stream<PartitionOffset> starts(String topic, Map<String, Integer> counts) {
        return IntStream.range(0, counts.getOrDefault(topic, 0))
                .mapToObj(partition -> new PartitionOffset(topic, partition, 0));
    }

    /** By topic, the partitions that have records. Their lag is 0, because it is unknown. */
    private static Map<String, Map<TopicPartition, DescribeLag.Lag>> withoutCommit(
            List<PartitionOffset> starts, Map<PartitionOffset, DescribeLag.Lag> known) {
        return starts.stream()
                .map(known::get)
                .filter(lag -> lag != null && lag.records() > 0)
                .map(lag ->
                        new DescribeLag.Lag(
                                lag.at(),
                                lag.start(),
                                lag.end(),
                                0,
                                OptionalLong.empty(),
                                false,
                                lag.gaps(),
                                lag.readOnly()))
                .collect(Collectors.groupingBy(lag -> lag.at().topic(), byPartition()));
    }

    private static GroupLag lag(
            DescribeGroup.Response group,
            Map<String, Map<TopicPartition, DescribeLag.Lag>> shared,
            Map<PartitionOffset, DescribeLag.Lag> known,
            long nowMs) {
        return new GroupLag(
                group,
                new PartitionLags(
                        offsets(group)
                                .map(known::get)
                                .filter(Objects::nonNull)
                                .collect(byPartition()),
                        offsets(group)
                                .map(PartitionOffset::topicPartition)
                                .collect(Collectors.toSet()),
                        topics(group)
                                .collect(
                                        Collectors.toMap(
                                                topic -> topic,
                                                topic -> shared.getOrDefault(topic, Map.of())))),
                nowMs);
    }

    private static Collector<DescribeLag.Lag, ?, Map<TopicPartition, DescribeLag.Lag>>
            byPartition() {
        return Collectors.collectingAndThen(
                Collectors.toMap(lag -> lag.at().topicPartition(), lag -> lag),
                Collections::unmodifiableMap);
    }

    private static Stream<PartitionOffset> offsets(DescribeGroup.Response group) {
        return group.offsets().stream()
                .map(each ->
                        new PartitionOffset(
                                each.partition().topic(),
                                each.partition().partition(),
                                each.offset()));
    }
}

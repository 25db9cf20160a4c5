package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy.Offset;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Reads and sets the offsets of one cluster's groups, during one round. Kafka's admin client is not
 * used, because it silently omits an offset that has an error. One thread; every method blocks.
 */
final class GroupOffsets {
    static final int GROUPS_AT_ONCE = 16;

    private final Coordinators cluster;
    private final Predicate<String> topics;
    private final TreeMap<String, Group> groups = new TreeMap<>();
    private final Map<String, TopicPartition> unstarted = new TreeMap<>();

    /** The protocol type is empty until the first member joins. */
    record Group(String name, int coordinator, String protocolType, boolean hasMembers) {
        boolean isShare() {
            return protocolType.equals("share");
        }
    }

    /** Lists the groups. Their offsets in other topics than these are ignored. */
    GroupOffsets(Coordinators cluster, Predicate<String> topics) {
        this.topics = topics;
        this.cluster = cluster;
        for (int broker : cluster.brokers()) {
            var listed =
                    cluster.send(
                                    broker,
                                    new ListGroupsRequest.Builder(new ListGroupsRequestData()),
                                    ListGroupsResponse.class)
                            .data();
            if (listed.errorCode() != Errors.NONE.code()) {
                throw new MlogException(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "broker %d of %s cannot list its groups: %s"
                                .formatted(broker, cluster, Errors.forCode(listed.errorCode())));
            }
            for (ListedGroup each : listed.groups()) {
                boolean empty =
                        each.groupState().equalsIgnoreCase("Empty")
                                || each.groupState().equalsIgnoreCase("Dead");
                groups.put(
                        each.groupId(),
                        new Group(each.groupId(), broker, each.protocolType(), !empty));
            }
        }
    }

    /** The groups in order, from that name on. */
    List<Group> from(String name) {
        return List.copyOf(groups.tailMap(name).values());
    }

    Optional<Group> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    /**
     * The offsets of the groups that exist here. A group's supplier throws the error of that group.
     *
     * @param settled whether a pending transactional commit is an error, instead of being ignored
     */
    Map<String, Supplier<Map<TopicPartition, Offset>>> read(List<Group> wanted, boolean settled) {
        return read(wanted, settled, topics);
    }

    /** All topics in which the group has offsets or share state; none if it does not exist. */
    Set<String> topicsOf(String name) {
        Set<String> found = new HashSet<>();
        Predicate<String> collect =
                topic -> {
                    found.add(topic);
                    return false;
                };
        find(name).ifPresent(group -> of(read(List.of(group), false, collect), group));
        return found;
    }

    private Map<String, Supplier<Map<TopicPartition, Offset>>> read(
            List<Group> wanted, boolean settled, Predicate<String> topics) {
        Map<String, Supplier<Map<TopicPartition, Offset>>> offsets = new HashMap<>();
        Map<Integer, List<String>> byCoordinator = new HashMap<>();
        for (Group each : wanted) {
            Group group = groups.get(each.name());
            if (group != null && group.isShare()) {
                offsets.put(group.name(), () -> startOffsets(group, topics));
            } else if (group != null) {
                byCoordinator
                        .computeIfAbsent(group.coordinator(), _ -> new ArrayList<>())
                        .add(group.name());
            }
        }
        byCoordinator.forEach((broker, names) -> {
            for (List<String> batch :
                    cluster.fetchesInBatches(broker)
                            ? List.of(names)
                            : names.stream().map(List::of).toList()) {
                var request =
                        new OffsetFetchRequestData()
                                .setRequireStable(settled)
                                .setGroups(
                                        batch.stream()
                                                .map(name ->
                                                        new OffsetFetchRequestGroup()
                                                                .setGroupId(name)
                                                                .setTopics(null))
                                                .toList());
                var response =
                        cluster.send(
                                broker,
                                OffsetFetchRequest.Builder.forTopicNames(request, true),
                                OffsetFetchResponse.class);
                batch.forEach(name ->
                        offsets.put(name, () -> committed(name, response.group(name), topics)));
            }
        });
        return offsets;
    }

    /** A group's part of what {@link #read} has returned. */
    static Map<TopicPartition, Offset> of(
            Map<String, Supplier<Map<TopicPartition, Offset>>> read, Group group) {
        return read.getOrDefault(group.name(), Map::of).get();
    }

    /** Throws if one of the groups cannot be read. */
    void forEachOffset(List<Group> wanted, BiConsumer<TopicPartition, Offset> action) {
        for (int from = 0; from < wanted.size(); from += GROUPS_AT_ONCE) {
            read(wanted.subList(from, Math.min(wanted.size(), from + GROUPS_AT_ONCE)), false)
                    .values()
                    .forEach(offsets -> offsets.get().forEach(action));
        }
    }

    private Map<TopicPartition, Offset> committed(
            String group, OffsetFetchResponseGroup response, Predicate<String> topics) {
        check(cluster, group, response.errorCode());
        Map<TopicPartition, Offset> offsets = new HashMap<>();
        for (var topic : response.topics()) {
            if (!topics.test(topic.name())) {
                continue;
            }
            for (var each : topic.partitions()) {
                check(cluster, group, each.errorCode());
                if (each.committedOffset() >= 0) {
                    offsets.put(
                            new TopicPartition(topic.name(), each.partitionIndex()),
                            new Offset(
                                    each.committedOffset(),
                                    each.committedLeaderEpoch(),
                                    Objects.requireNonNullElse(each.metadata(), "")));
                }
            }
        }
        return offsets;
    }

    private Map<TopicPartition, Offset> startOffsets(Group group, Predicate<String> topics) {
        var request =
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(
                                List.of(
                                        new DescribeShareGroupOffsetsRequestGroup()
                                                .setGroupId(group.name())
                                                .setTopics(null)));
        var response =
                cluster.send(
                                group.coordinator(),
                                new DescribeShareGroupOffsetsRequest.Builder(request),
                                DescribeShareGroupOffsetsResponse.class)
                        .data()
                        .groups()
                        .getFirst();
        check(cluster, group.name(), response.errorCode());
        Map<TopicPartition, Offset> offsets = new HashMap<>();
        for (var topic : response.topics()) {
            if (!topics.test(topic.topicName())) {
                continue;
            }
            for (var each : topic.partitions()) {
                check(cluster, group.name(), each.errorCode());
                if (each.startOffset() >= 0) {
                    offsets.put(
                            new TopicPartition(topic.topicName(), each.partitionIndex()),
                            new Offset(each.startOffset(), -1, ""));
                } else {
                    unstarted.putIfAbsent(
                            group.name(),
                            new TopicPartition(topic.topicName(), each.partitionIndex()));
                }
            }
        }
        return offsets;
    }

    /** For the share groups that were read, a partition that has no start offset. */
    Map<String, TopicPartition> unstarted() {
        return unstarted;
    }

    /** Throws if this cluster has a group of that name whose offsets are of the other kind. */
    void requireSameKind(Group other) {
        if (find(other.name()).filter(group -> group.isShare() != other.isShare()).isPresent()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "group '%s' is a share group in only one of the two clusters: delete the group that is not needed"
                            .formatted(other.name()));
        }
    }

    /**
     * Sets offsets in the group with the name of {@code other}. NON_EMPTY_GROUP if it has members.
     */
    void write(Group other, Map<TopicPartition, Offset> offsets) {
        if (offsets.isEmpty()) {
            return;
        }
        String name = other.name();
        Map<String, Map<Integer, Offset>> byTopic = new HashMap<>();
        offsets.forEach((partition, offset) ->
                byTopic.computeIfAbsent(partition.topic(), _ -> new HashMap<>())
                        .put(partition.partition(), offset));
        int broker =
                find(name).map(Group::coordinator).orElseGet(() -> cluster.coordinatorOf(name));
        AbstractResponse response =
                cluster.send(
                        broker,
                        other.isShare() ? reset(name, byTopic) : commit(name, byTopic),
                        AbstractResponse.class);
        if (response instanceof AlterShareGroupOffsetsResponse share) {
            check(cluster, name, share.data().errorCode());
        }
        response.errorCounts().keySet().forEach(error -> check(cluster, name, error.code()));
    }

    private static AbstractRequest.Builder<?> commit(
            String group, Map<String, Map<Integer, Offset>> byTopic) {
        var request = new OffsetCommitRequestData().setGroupId(group);
        byTopic.forEach((name, offsets) -> {
            var topic = new OffsetCommitRequestTopic().setName(name);
            offsets.forEach((number, each) ->
                    topic.partitions()
                            .add(
                                    new OffsetCommitRequestPartition()
                                            .setPartitionIndex(number)
                                            .setCommittedOffset(each.offset())
                                            .setCommittedLeaderEpoch(each.leaderEpoch())
                                            .setCommittedMetadata(each.metadata())));
            request.topics().add(topic);
        });
        return OffsetCommitRequest.Builder.forTopicNames(request);
    }

    private static AbstractRequest.Builder<?> reset(
            String group, Map<String, Map<Integer, Offset>> byTopic) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        byTopic.forEach((name, offsets) -> {
            var topic = new AlterShareGroupOffsetsRequestTopic().setTopicName(name);
            offsets.forEach((number, each) ->
                    topic.partitions()
                            .add(
                                    new AlterShareGroupOffsetsRequestPartition()
                                            .setPartitionIndex(number)
                                            .setStartOffset(each.offset())));
            request.topics().add(topic);
        });
        return new AlterShareGroupOffsetsRequest.Builder(request);
    }

    static void check(Coordinators cluster, String group, short code) {
        Errors error = Errors.forCode(code);
        if (error == Errors.NONE) {
            return;
        }
        String returned = "%s returned %s for group '%s'".formatted(cluster, error, group);
        throw switch (error) {
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS, NON_EMPTY_GROUP ->
                    new MlogException(
                            ErrorCode.NON_EMPTY_GROUP,
                            "group '%s' has members on %s, so its offsets cannot be set: stop these consumers"
                                    .formatted(group, cluster));
            case GROUP_AUTHORIZATION_FAILED ->
                    new MlogException(
                            ErrorCode.POLICY_VIOLATION,
                            returned
                                    + ": allow the link's user DESCRIBE on the group, and READ for a rollback");
            case INVALID_COMMIT_OFFSET_SIZE ->
                    new MlogException(
                            ErrorCode.POLICY_VIOLATION,
                            returned + ": delete unused groups, or raise MLOG_HEAP");
            case UNSTABLE_OFFSET_COMMIT ->
                    new MlogException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "group '%s' has offsets in an open transaction on %s: wait until the transaction ends"
                                    .formatted(group, cluster));
            default ->
                    new MlogException(
                            error.exception() instanceof RetriableException
                                    ? ErrorCode.COORDINATOR_NOT_AVAILABLE
                                    : ErrorCode.INVALID_REQUEST,
                            returned);
        };
    }
}

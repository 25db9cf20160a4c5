package io.mlog.groups.coordinator;

import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.api.HashedByIdentity.AnsweredPartition;
import io.mlog.groups.api.HashedByIdentity.AnsweredTopic;
import io.mlog.groups.api.HashedByIdentity.DeletedGroup;
import io.mlog.groups.embed.EmbeddedCoordinator;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.HeapCosts;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Deletion of groups and of committed offsets. */
final class Deletions {
    /** A small number, so that names chosen to collide in Kafka's hash table cost little. */
    private static final int GROUPS_AT_ONCE = 20;

    /**
     * The coordinator writes the tombstones of one deletion in one batch, whose size is limited.
     */
    private static final int TOMBSTONE_BYTES_AT_ONCE = 512 << 10;

    private final JournaledRequests requests;
    private final GroupMemory memory;
    private final EmbeddedCoordinator coordinator;
    private final ShareStates states;

    Deletions(
            JournaledRequests requests,
            GroupMemory memory,
            EmbeddedCoordinator coordinator,
            ShareStates states) {
        this.states = states;
        this.memory = memory;
        this.coordinator = coordinator;
        this.requests = requests;
    }

    CompletableFuture<DeleteGroupsResponseData> groups(List<String> names, CallerContext caller) {
        List<String> distinct = new ArrayList<>();
        List<CompletableFuture<DeletableGroupResultCollection>> parts = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
            PartitionLedger ledger = memory.find(OffsetsTopic.partitionFor(name));
            if (!caller.allowsOnGroup(Operation.DELETE, name)) {
                parts.add(
                        CompletableFuture.completedFuture(
                                result(name, Errors.GROUP_AUTHORIZATION_FAILED)));
            } else if (ledger != null
                    && !ledger.isUnloaded(name)
                    && coordinator.kept().isUnsettled(name)) {
                parts.add(
                        CompletableFuture.completedFuture(
                                result(name, Errors.COORDINATOR_LOAD_IN_PROGRESS)));
            } else if (ledger != null
                    && !ledger.isUnloaded(name)
                    && ledger.tombstoneBytes(name) < TOMBSTONE_BYTES_AT_ONCE / GROUPS_AT_ONCE) {
                distinct.add(name);
            } else {
                parts.add(
                        Futures.asked(() -> alone(name, caller))
                                .exceptionally(failure -> result(name, Futures.error(failure))));
            }
        }
        for (int from = 0; from < distinct.size(); from += GROUPS_AT_ONCE) {
            List<String> part =
                    distinct.subList(from, Math.min(from + GROUPS_AT_ONCE, distinct.size()));
            parts.add(requests.deleteGroups(part, caller));
        }
        return Futures.all(parts).thenApply(Deletions::together).thenCompose(this::forgetKept);
    }

    /**
     * A deleted group must not come back with an undeleted topic. That includes a group that was
     * not found, because it has expired or because this request is a retry.
     */
    private CompletableFuture<DeleteGroupsResponseData> forgetKept(
            DeleteGroupsResponseData response) {
        List<CompletableFuture<Boolean>> forgotten = new ArrayList<>();
        for (var result : response.results()) {
            Errors error = Errors.forCode(result.errorCode());
            if (error == Errors.NONE || error == Errors.GROUP_ID_NOT_FOUND) {
                forgotten.add(
                        coordinator
                                .kept()
                                .forget(result.groupId())
                                .handle((_, failure) -> {
                                    if (failure != null) {
                                        result.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code())
                                                .setErrorMessage(null);
                                    }
                                    return failure == null;
                                }));
            }
        }
        return Futures.all(forgotten).thenApply(_ -> response);
    }

    /** Deletes a group that is large or unloaded. */
    private CompletableFuture<DeletableGroupResultCollection> alone(
            String group, CallerContext caller) {
        PartitionLedger ledger = memory.ledgerOf(group);
        if (ledger.isUnloaded(group)) {
            return unloaded(group, ledger).thenApply(_ -> result(group, Errors.NONE));
        }
        CompletableFuture<?> smaller = CompletableFuture.completedFuture(null);
        if (ledger.tombstoneBytes(group) > TOMBSTONE_BYTES_AT_ONCE && !ledger.hasMembers(group)) {
            for (OffsetDeleteRequestData part : inParts(group, ledger.partitions(group))) {
                smaller =
                        smaller.thenCompose(_ -> requests.deleteOffsets(part, caller))
                                .thenAccept(deleted ->
                                        Errors.forCode(deleted.errorCode()).maybeThrow());
            }
        }
        return smaller.thenCompose(_ -> requests.deleteGroups(List.of(group), caller));
    }

    /**
     * For a share group these are the coordinator's own three steps: after a failure between them
     * the group neither counts on state that is gone, nor has it forgotten state that is left.
     */
    private CompletableFuture<Void> unloaded(String group, PartitionLedger ledger) {
        Set<Uuid> shared = ledger.sharePartitions(group).topicIds();
        if (shared.isEmpty()) {
            return coordinator.deleteUnloaded(group);
        }
        return coordinator
                .markUnloadedStateDeleting(group)
                .thenCompose(_ -> states.deleteTopics(group, shared))
                .thenCompose(_ -> coordinator.deleteUnloaded(group));
    }

    private static List<OffsetDeleteRequestData> inParts(
            String group, List<TopicPartition> partitions) {
        List<OffsetDeleteRequestData> parts = new ArrayList<>();
        long bytes = TOMBSTONE_BYTES_AT_ONCE;
        for (TopicPartition partition : partitions) {
            if (bytes >= TOMBSTONE_BYTES_AT_ONCE) {
                parts.add(new OffsetDeleteRequestData().setGroupId(group));
                bytes = 0;
            }
            OffsetDeleteRequestTopic topic = parts.getLast().topics().find(partition.topic());
            if (topic == null) {
                topic = new OffsetDeleteRequestTopic().setName(partition.topic());
                parts.getLast().topics().add(topic);
            }
            topic.partitions()
                    .add(
                            new OffsetDeleteRequestPartition()
                                    .setPartitionIndex(partition.partition()));
            bytes += HeapCosts.tombstone(group, partition.topic());
        }
        return parts;
    }

    private static DeletableGroupResultCollection result(String group, Errors error) {
        DeletableGroupResultCollection result = new DeletableGroupResultCollection();
        result.add(new DeletedGroup().setGroupId(group).setErrorCode(error.code()));
        return result;
    }

    private static DeleteGroupsResponseData together(List<DeletableGroupResultCollection> parts) {
        DeleteGroupsResponseData response = new DeleteGroupsResponseData();
        parts.forEach(part ->
                part.forEach(result ->
                        response.results()
                                .add(
                                        new DeletedGroup()
                                                .setGroupId(result.groupId())
                                                .setErrorCode(result.errorCode())
                                                .setErrorMessage(result.errorMessage()))));
        return response;
    }

    CompletableFuture<OffsetDeleteResponseData> offsets(
            OffsetDeleteRequestData request, CallerContext caller, TopicDirectory topics) {
        Map<String, Set<Integer>> asked = new TreeMap<>();
        request.topics()
                .forEach(topic -> {
                    Set<Integer> partitions =
                            asked.computeIfAbsent(topic.name(), name -> new TreeSet<>());
                    topic.partitions()
                            .forEach(partition -> partitions.add(partition.partitionIndex()));
                });
        OffsetDeleteRequestData known = new OffsetDeleteRequestData().setGroupId(request.groupId());
        Set<String> denied = new HashSet<>();
        asked.forEach((topic, partitions) -> {
            if (!caller.allowsOnTopic(Operation.READ, topic)) {
                denied.add(topic);
            } else if (partitions.stream().anyMatch(partition -> topics.has(topic, partition))) {
                known.topics().add(existing(topic, partitions, topics));
            }
        });
        if (known.topics().isEmpty()) {
            return CompletableFuture.completedFuture(
                    answer(asked, denied, new OffsetDeleteResponseData()));
        }
        return requests.deleteOffsets(known, caller)
                .thenApply(
                        answer -> answer.errorCode() == 0 ? answer(asked, denied, answer) : answer);
    }

    private static OffsetDeleteRequestTopic existing(
            String topic, Set<Integer> partitions, TopicDirectory topics) {
        OffsetDeleteRequestTopic existing = new OffsetDeleteRequestTopic().setName(topic);
        for (int partition : partitions) {
            if (topics.has(topic, partition)) {
                existing.partitions()
                        .add(new OffsetDeleteRequestPartition().setPartitionIndex(partition));
            }
        }
        return existing;
    }

    /**
     * An answer for every requested partition; those that were not passed to the coordinator are
     * unknown.
     */
    private static OffsetDeleteResponseData answer(
            Map<String, Set<Integer>> asked,
            Set<String> denied,
            OffsetDeleteResponseData answered) {
        OffsetDeleteResponseData response = new OffsetDeleteResponseData();
        asked.forEach((name, partitions) -> {
            Errors otherwise =
                    denied.contains(name)
                            ? Errors.TOPIC_AUTHORIZATION_FAILED
                            : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            OffsetDeleteResponseTopic known = answered.topics().find(name);
            OffsetDeleteResponseTopic topic = new AnsweredTopic().setName(name);
            for (int partition : partitions) {
                var result = known == null ? null : known.partitions().find(partition);
                topic.partitions()
                        .add(
                                new AnsweredPartition()
                                        .setPartitionIndex(partition)
                                        .setErrorCode(
                                                result == null
                                                        ? otherwise.code()
                                                        : result.errorCode()));
            }
            response.topics().add(topic);
        });
        return response;
    }
}

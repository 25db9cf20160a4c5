package io.mlog.groups.coordinator;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.journal.GroupJournal;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupCommit;
import io.mlog.services.groups.GroupMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** Commits and committed offsets for the JSON RPC. */
final class JsonCommits {
    private static final GroupMember NO_MEMBER = new GroupMember("", -1);

    /** The version with topics by name and with the errors of KIP-848. */
    private static final short COMMIT_VERSION = 9;

    private static final short FETCH_VERSION = 9;

    private final GroupCoordinator coordinator;
    private final OffsetCommits commits;
    private final GroupJournal journal;
    private final GroupAdmission admission;
    private final Deletions deletions;
    private final boolean offsetsExpire;

    JsonCommits(
            GroupCoordinator coordinator,
            JournaledRequests requests,
            GroupJournal journal,
            GroupAdmission admission,
            Deletions deletions,
            boolean offsetsExpire) {
        this.offsetsExpire = offsetsExpire;
        this.deletions = deletions;
        this.admission = admission;
        this.coordinator = coordinator;
        this.commits = new OffsetCommits(requests, admission);
        this.journal = journal;
    }

    CompletableFuture<Void> commit(GroupCommit commit, TopicDirectory topics) {
        GroupMember member = commit.member().orElse(NO_MEMBER);
        OffsetCommitRequestData request =
                new OffsetCommitRequestData()
                        .setGroupId(commit.group())
                        .setMemberId(member.memberId())
                        .setGenerationIdOrMemberEpoch(member.epoch());
        // An offset with its own retention is stored without its topic ID, so use it only if
        // needed.
        if (offsetsExpire && ReplayGroups.contains(commit.group())) {
            request.setRetentionTimeMs(TimeUnit.MINUTES.toMillis(GroupsConfig.KEEP_OFFSETS));
        }
        Map<String, OffsetCommitRequestTopic> byTopic = new LinkedHashMap<>();
        new TreeMap<>(commit.offsets())
                .forEach((partition, offset) ->
                        byTopic.computeIfAbsent(
                                        partition.topic(),
                                        name -> new OffsetCommitRequestTopic().setName(name))
                                .partitions()
                                .add(
                                        new OffsetCommitRequestPartition()
                                                .setPartitionIndex(partition.partition())
                                                .setCommittedOffset(offset)
                                                .setCommittedMetadata(commit.metadata())));
        request.topics().addAll(byTopic.values());
        CallerContext caller =
                new CallerContext(commit.caller(), ApiKeys.OFFSET_COMMIT.id, COMMIT_VERSION);
        OffsetCommitRequest message = new OffsetCommitRequest(request, COMMIT_VERSION);
        List<String> rejections = new ArrayList<>();
        return Futures.asked(() -> commits.answer(message, caller, topics, rejections::add))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw Refusals.of(Futures.error(failure), commit.group());
                    }
                    if (!rejections.isEmpty()) {
                        throw new MlogException(ErrorCode.POLICY_VIOLATION, rejections.getFirst());
                    }
                    check(commit, member, answer);
                    return null;
                });
    }

    private static void check(
            GroupCommit commit, GroupMember member, OffsetCommitResponseData answer) {
        answer.topics()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(partition -> {
                                    if (partition.errorCode() != Errors.NONE.code()) {
                                        TopicPartition refused =
                                                new TopicPartition(
                                                        topic.name(), partition.partitionIndex());
                                        throw Refusals.of(
                                                Errors.forCode(partition.errorCode()),
                                                commit.group(),
                                                "commit of offset "
                                                        + commit.offsets().get(refused)
                                                        + " for "
                                                        + refused
                                                        + (member.equals(NO_MEMBER)
                                                                ? " by a non-member"
                                                                : " by member "
                                                                        + member.memberId()
                                                                        + " in epoch "
                                                                        + member.epoch()));
                                    }
                                }));
    }

    CompletableFuture<Void> delete(
            String group, String topic, GroupCaller sender, TopicDirectory topics) {
        OffsetDeleteRequestTopic all = new OffsetDeleteRequestTopic().setName(topic);
        for (int partition = 0; partition < topics.partitions(topic); partition++) {
            all.partitions().add(new OffsetDeleteRequestPartition().setPartitionIndex(partition));
        }
        OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics().add(all);
        CallerContext caller = new CallerContext(sender, ApiKeys.OFFSET_DELETE.id, (short) 0);
        return Futures.asked(() -> deletions.offsets(request, caller, topics))
                .handle((response, failure) -> {
                    Errors error = failure == null ? firstError(response) : Futures.error(failure);
                    if (error == Errors.GROUP_SUBSCRIBED_TO_TOPIC) {
                        throw new MlogException(
                                ErrorCode.NON_EMPTY_GROUP,
                                "group '%s' is subscribed to %s: stop the consumers of that topic first"
                                        .formatted(group, topic));
                    }
                    if (error != Errors.NONE) {
                        throw Refusals.of(error, group, "deleting the offsets of " + topic);
                    }
                    return null;
                });
    }

    private static Errors firstError(OffsetDeleteResponseData response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .filter(error -> error != Errors.NONE)
                .findFirst()
                .orElse(Errors.forCode(response.errorCode()));
    }

    CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(String group) {
        CallerContext caller = CallerContext.ourselves(ApiKeys.OFFSET_FETCH.id, FETCH_VERSION);
        OffsetFetchRequestGroup all =
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        return Futures.asked(
                        () -> {
                            Set<String> hidden = admission.useOffsets(group);
                            return coordinator
                                    .fetchOffsets(caller, all, false)
                                    .thenApply(answer -> OffsetFetches.without(hidden, answer));
                        })
                .handle((answer, failure) -> {
                    Errors error =
                            failure == null
                                    ? Errors.forCode(answer.errorCode())
                                    : Futures.error(failure);
                    if (error != Errors.NONE) {
                        throw Refusals.of(error, group);
                    }
                    return timed(group, answer);
                });
    }

    /**
     * The times come from the journal; while a newer commit is being replicated, its time is used.
     */
    private Map<TopicPartition, CommittedOffset> timed(
            String group, OffsetFetchResponseGroup answer) {
        Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
        answer.topics()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(partition -> {
                                    if (partition.committedOffset() >= 0) {
                                        long atMs =
                                                journal.offsets(group)
                                                        .committed(
                                                                group,
                                                                topic.name(),
                                                                partition.partitionIndex())
                                                        .map(CommittedOffset::committedAtMs)
                                                        .orElse(0L);
                                        committed.put(
                                                new TopicPartition(
                                                        topic.name(), partition.partitionIndex()),
                                                new CommittedOffset(
                                                        partition.committedOffset(),
                                                        atMs,
                                                        Objects.requireNonNullElse(
                                                                partition.metadata(), "")));
                                    }
                                }));
        return committed;
    }
}

package io.mlog.groups.coordinator;

import io.mlog.model.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;

/**
 * Commits of offsets: this class answers for partitions that do not exist. Offsets are stored with
 * their topic's id, even when the client sends a name, so that a topic with the name of a deleted
 * one begins without offsets.
 */
final class OffsetCommits {
    private static final short FIRST_WITH_TOPIC_IDS = 10;

    private final JournaledRequests requests;
    private final GroupAdmission admission;

    OffsetCommits(JournaledRequests requests, GroupAdmission admission) {
        this.admission = admission;
        this.requests = requests;
    }

    /**
     * Commits.
     *
     * @param rejection takes the error message if offsets do not fit into memory
     */
    CompletableFuture<OffsetCommitResponseData> answer(
            OffsetCommitRequest message,
            CallerContext caller,
            TopicDirectory topics,
            Consumer<String> rejection) {
        boolean byId = message.version() >= FIRST_WITH_TOPIC_IDS;
        OffsetCommitRequestData request = message.data();
        OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(byId);
        List<OffsetCommitRequestTopic> known = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            if (byId) {
                topics.name(topic.topicId()).ifPresent(topic::setName);
            }
            if (!topic.name().isEmpty() && !caller.allowsOnTopic(Operation.READ, topic.name())) {
                refuse(response, topic, topic.partitions(), Errors.TOPIC_AUTHORIZATION_FAILED);
                continue;
            }
            if (!topics.has(topic.name())) {
                refuse(
                        response,
                        topic,
                        topic.partitions(),
                        byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
                continue;
            }
            OffsetCommitRequestTopic existing = existing(topic, topics, response);
            if (!existing.partitions().isEmpty()) {
                known.add(existing);
            }
        }
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(response.build().data());
        }
        CommitAdmission commit =
                admission.commit(caller.access().principal(), request.groupId(), false);
        Map<CommitAdmission.Offset, Errors> errors = commit.admit(offsets(known));
        if (!errors.isEmpty()) {
            Optional.ofNullable(commit.rejection()).ifPresent(rejection);
            known.forEach(topic -> removeRejected(topic, errors, response));
            known.removeIf(topic -> topic.partitions().isEmpty());
        }
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(response.build().data());
        }
        return commit.send(() -> requests.commit(request.setTopics(known), caller))
                .thenApply(committed -> response.merge(committed).build().data());
    }

    private static List<CommitAdmission.Offset> offsets(List<OffsetCommitRequestTopic> topics) {
        List<CommitAdmission.Offset> offsets = new ArrayList<>();
        topics.forEach(
                topic -> topic.partitions().forEach(each -> offsets.add(offset(topic, each))));
        return offsets;
    }

    private static CommitAdmission.Offset offset(
            OffsetCommitRequestTopic topic, OffsetCommitRequestPartition partition) {
        return new CommitAdmission.Offset(
                topic.name(), partition.partitionIndex(), partition.committedMetadata());
    }

    private static void removeRejected(
            OffsetCommitRequestTopic topic,
            Map<CommitAdmission.Offset, Errors> errors,
            OffsetCommitResponse.Builder response) {
        topic.partitions()
                .removeIf(partition -> {
                    Errors error = errors.get(offset(topic, partition));
                    if (error != null) {
                        refuse(response, topic, List.of(partition), error);
                    }
                    return error != null;
                });
    }

    private static OffsetCommitRequestTopic existing(
            OffsetCommitRequestTopic topic,
            TopicDirectory topics,
            OffsetCommitResponse.Builder response) {
        Uuid id = topics.id(topic.name());
        List<OffsetCommitRequestPartition> existing = new ArrayList<>();
        List<OffsetCommitRequestPartition> missing = new ArrayList<>();
        for (OffsetCommitRequestPartition partition : topic.partitions()) {
            if ("".equals(partition.committedMetadata())) {
                partition.setCommittedMetadata(""); // the coordinator keeps this object
            }
            (topics.has(topic.name(), partition.partitionIndex()) ? existing : missing)
                    .add(partition);
        }
        if (!missing.isEmpty()) {
            refuse(response, topic, missing, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return new OffsetCommitRequestTopic()
                .setName(topic.name())
                .setTopicId(id)
                .setPartitions(existing);
    }

    private static void refuse(
            OffsetCommitResponse.Builder response,
            OffsetCommitRequestTopic topic,
            List<OffsetCommitRequestPartition> partitions,
            Errors error) {
        response.addPartitions(
                topic.topicId(),
                topic.name(),
                partitions,
                OffsetCommitRequestPartition::partitionIndex,
                error);
    }
}

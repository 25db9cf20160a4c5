package io.mlog.groups.coordinator;

import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.services.transactions.MarkerCommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Offsets that are committed in a transaction, and count from its marker on. Topics are resolved as
 * in {@link OffsetCommits}. No state.
 */
final class TransactionalOffsets {
    private static final short FIRST_WITH_LOAD_IN_PROGRESS = 2;
    private static final short FIRST_WITH_ABORTABLE = 4;
    private static final short RAISES_EPOCH = 2;

    private final GroupCoordinator coordinator;
    private final GroupAdmission admission;

    TransactionalOffsets(GroupCoordinator coordinator, GroupAdmission admission) {
        this.admission = admission;
        this.coordinator = coordinator;
    }

    CompletableFuture<TxnOffsetCommitResponseData> answer(
            TxnOffsetCommitRequest message, CallerContext caller, TopicDirectory topics) {
        boolean byId = TxnOffsetCommitResponse.useTopicIds(message.version());
        TxnOffsetCommitResponse.Builder response = TxnOffsetCommitResponse.newBuilder(byId);
        List<TxnOffsetCommitRequestTopic> known =
                message.data().topics().stream()
                        .map(topic -> existing(topic, byId, caller, topics, response))
                        .filter(topic -> !topic.partitions().isEmpty())
                        .toList();
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(response.build().data());
        }
        CommitAdmission commit;
        try {
            commit = admission.commit(caller.access().principal(), message.data().groupId(), true);
        } catch (ApiException e) {
            throw knownTo(message.version(), Errors.forException(e)).exception();
        }
        Map<CommitAdmission.Offset, Errors> errors =
                commit.admit(
                        known.stream()
                                .flatMap(topic ->
                                        topic.partitions().stream()
                                                .map(each -> offset(topic, each)))
                                .toList());
        known.forEach(topic -> removeRejected(topic, errors, message.version(), response));
        List<TxnOffsetCommitRequestTopic> admitted =
                known.stream().filter(topic -> !topic.partitions().isEmpty()).toList();
        if (admitted.isEmpty()) {
            return CompletableFuture.completedFuture(response.build().data());
        }
        return commit.send(() ->
                        coordinator.commitTransactionalOffsets(
                                caller,
                                message.data().duplicate().setTopics(admitted),
                                BufferSupplier.NO_CACHING))
                .thenApply(committed -> {
                    committed.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(each ->
                                    each.setErrorCode(
                                            knownTo(
                                                            message.version(),
                                                            Errors.forCode(each.errorCode()))
                                                    .code()));
                    return response.merge(committed).build().data();
                });
    }

    private static CommitAdmission.Offset offset(
            TxnOffsetCommitRequestTopic topic, TxnOffsetCommitRequestPartition partition) {
        return new CommitAdmission.Offset(
                topic.name(), partition.partitionIndex(), partition.committedMetadata());
    }

    private static void removeRejected(
            TxnOffsetCommitRequestTopic topic,
            Map<CommitAdmission.Offset, Errors> errors,
            short version,
            TxnOffsetCommitResponse.Builder response) {
        topic.partitions()
                .removeIf(partition -> {
                    Errors error = errors.get(offset(topic, partition));
                    if (error != null) {
                        response.addPartition(
                                topic.topicId(),
                                topic.name(),
                                partition.partitionIndex(),
                                knownTo(version, error));
                    }
                    return error != null;
                });
    }

    /** The topic with its partitions that exist; the others are refused. */
    private static TxnOffsetCommitRequestTopic existing(
            TxnOffsetCommitRequestTopic asked,
            boolean byId,
            CallerContext caller,
            TopicDirectory topics,
            TxnOffsetCommitResponse.Builder response) {
        String name = byId ? topics.name(asked.topicId()).orElse("") : asked.name();
        Errors unknown =
                byId && name.isEmpty()
                        ? Errors.UNKNOWN_TOPIC_ID
                        : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        boolean denied = !name.isEmpty() && !caller.allowsOnTopic(Operation.READ, name);
        TxnOffsetCommitRequestTopic existing =
                new TxnOffsetCommitRequestTopic().setName(name).setTopicId(topics.id(name));
        for (TxnOffsetCommitRequestPartition partition : asked.partitions()) {
            if (!denied && topics.has(name, partition.partitionIndex())) {
                existing.partitions().add(partition);
            } else {
                response.addPartition(
                        asked.topicId(),
                        name,
                        partition.partitionIndex(),
                        denied ? Errors.TOPIC_AUTHORIZATION_FAILED : unknown);
            }
        }
        return existing;
    }

    private static Errors knownTo(short version, Errors error) {
        if (error == Errors.TRANSACTION_ABORTABLE && version < FIRST_WITH_ABORTABLE) {
            return Errors.INVALID_TXN_STATE;
        }
        return error == Errors.COORDINATOR_LOAD_IN_PROGRESS && version < FIRST_WITH_LOAD_IN_PROGRESS
                ? Errors.COORDINATOR_NOT_AVAILABLE
                : error;
    }

    CompletableFuture<Void> complete(MarkerCommand marker) {
        TopicPartition partition =
                new TopicPartition(OffsetsTopic.NAME, marker.partition().partition());
        return Futures.asked(() ->
                        coordinator.completeTransaction(
                                partition,
                                marker.producerId(),
                                marker.epoch(),
                                marker.coordinatorEpoch(),
                                TransactionResult.forId(marker.commit()),
                                marker.raisesEpoch() ? RAISES_EPOCH : 0))
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(asLeader(Futures.error(failure))));
    }

    private static MlogException asLeader(Errors error) {
        ErrorCode code =
                switch (error) {
                    case INVALID_PRODUCER_EPOCH -> ErrorCode.INVALID_PRODUCER_EPOCH;
                    case TRANSACTION_COORDINATOR_FENCED -> ErrorCode.TRANSACTION_COORDINATOR_FENCED;
                    default -> ErrorCode.NOT_LEADER;
                };
        return new MlogException(code, "the group coordinator returned " + error);
    }
}

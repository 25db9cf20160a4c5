package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.AbortTransaction;
import io.mlog.protocol.DeleteTopic;
import io.mlog.protocol.LeaveCluster;
import io.mlog.protocol.TransactionStatus;
import java.util.Optional;

/**
 * Limits a change to the object that a person has seen. Each check is a request of its own,
 * directly before the change, because a broker of 0.4.0 ignores the fields that identify the
 * object. Later brokers repeat the check of an abort or a topic's deletion atomically.
 *
 * @hidden For mlog's own modules.
 */
public record SameObject(AdminClient admin) {
    /** Throws INVALID_REQUEST if the name now belongs to a topic with another ID. */
    public void requireTopic(String topic, TopicId id) {
        if (!id.equals(admin.describeTopic(topic).topicId())) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "topic %s has been deleted and created again, so nothing was changed"
                            .formatted(topic));
        }
    }

    /** Deletes a topic unless the name now belongs to a topic with another ID. */
    public void deleteTopic(String topic, TopicId id) {
        requireTopic(topic, id);
        admin.call(new DeleteTopic.Request(topic, Optional.of(id)));
    }

    /** Aborts the transaction that began at {@code startMs}, or throws INVALID_TXN_STATE. */
    public void abortTransaction(String transactionalId, long startMs) {
        TransactionStatus now = admin.describeTransaction(transactionalId);
        if (now.timesOutAtMs().isEmpty() || now.startMs().orElseThrow() != startMs) {
            throw new MlogException(
                    ErrorCode.INVALID_TXN_STATE,
                    "This transaction has ended, so nothing was aborted");
        }
        admin.call(new AbortTransaction.Request(transactionalId, now.startMs()));
    }

    /** Continues the decommissioning of a broker; empty if it was cancelled. */
    public Optional<LeaveCluster.Response> resumeLeave(String node, boolean fewerReplicas) {
        boolean stays =
                admin.describeBalance().brokers().stream()
                        .anyMatch(each ->
                                each.node().equals(node) && !each.state().equals("leaving"));
        return stays ? Optional.empty() : Optional.of(admin.leave(node, fewerReplicas));
    }
}

package io.mlog.partitions;

import io.mlog.core.replication.PartitionView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.PartitionStatus;
import java.util.List;
import java.util.Optional;

/**
 * A replica that this broker should have and whose log could not be opened, for example on a full
 * disk. The broker tries again; until then the replica is not served.
 *
 * @param view its metadata at the last attempt
 * @param reason why the log could not be opened
 */
public record UnopenedReplica(
        TopicPartition name, TopicId topicId, PartitionView view, String reason) {
    /** The answer to every request for it. */
    MlogException refusal() {
        return new MlogException(ErrorCode.STORAGE_ERROR, problem());
    }

    private String problem() {
        return "the log of %s could not be opened on this broker (will retry): %s"
                .formatted(name, reason);
    }

    /** The status without any knowledge of its records. */
    PartitionStatus status() {
        return new PartitionStatus(
                name, 0, 0, 0, 0, 0, 0, List.of(), false, problem(), List.of(), Optional.empty());
    }

    /** If this broker is its leader, proposes another in-sync replica, if there is one. */
    void resign(int self, IsrProposals proposals) {
        if (view.leader() == self) {
            view.resignation().ifPresent(wish -> proposals.propose(name, topicId, wish));
        }
    }
}

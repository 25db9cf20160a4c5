package io.mlog.core.metadata.balance;

import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * A planned or running change of one partition's replicas.
 *
 * @param partitionEpoch the epoch on which it was planned
 * @param goal the most important goal that it serves
 * @param bytes the bytes that remain to be copied
 */
public record Move(
        TopicPartition partition,
        TopicIdPartition id,
        int partitionEpoch,
        List<Integer> from,
        List<Integer> to,
        BalanceGoal goal,
        long bytes) {

    /** The brokers that get a new replica; none if only the preferred leader changes. */
    public List<Integer> receivers() {
        return to.stream().filter(broker -> !from.contains(broker)).toList();
    }
}

package io.mlog.services.transactions;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;

/**
 * The request of a partition's leader to the coordinator, before it appends the first batch of a
 * transaction.
 *
 * @param adds whether the coordinator is to add the partition, as in version 2 of the protocol; in
 *     version 1 the client has done so, which is only verified
 * @param topicId of the leader's log; zero from a broker of release 0.4.0
 */
public record Enlistment(
        String transactionalId,
        long producerId,
        short epoch,
        TopicPartition partition,
        boolean adds,
        TopicId topicId) {
    /** For the topic that has the name now. */
    public Enlistment(
            String transactionalId,
            long producerId,
            short epoch,
            TopicPartition partition,
            boolean adds) {
        this(transactionalId, producerId, epoch, partition, adds, TopicId.ZERO);
    }
}

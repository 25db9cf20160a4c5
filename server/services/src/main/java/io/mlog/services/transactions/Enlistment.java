package io.mlog.services.transactions;

import io.mlog.model.TopicPartition;

/**
 * What a partition's leader asks the coordinator before it appends the first batch of a
 * transaction.
 *
 * @param adds whether the coordinator is to add the partition, as in version 2 of the protocol; in
 *     version 1 the client has done so, which is only verified
 */
public record Enlistment(
        String transactionalId,
        long producerId,
        short epoch,
        TopicPartition partition,
        boolean adds) {}

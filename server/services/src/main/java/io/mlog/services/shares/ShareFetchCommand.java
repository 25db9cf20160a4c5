package io.mlog.services.shares;

import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A fetch of a share group's member.
 *
 * @param partitions in the order in which they are to be served; may be empty
 * @param maxWaitMs how long to wait for {@code minBytes}
 * @param maxBytes of stored batches; the first batch is returned even if it is larger
 * @param batchSize how many records share one lock, if the batches allow it
 * @param exact whether {@code maxRecords} also applies inside a batch (Kafka's {@code record_limit}
 *     mode); otherwise the last batch is acquired as a whole
 * @param opening true for a member's first fetch from this broker since it joined. The broker then
 *     checks that the group's offsets were not reset or deleted meanwhile
 * @param isAllowed called on any thread before records are locked; false ends the fetch
 */
public record ShareFetchCommand(
        String group,
        String memberId,
        List<TopicPartition> partitions,
        int maxWaitMs,
        int minBytes,
        int maxBytes,
        int maxRecords,
        int batchSize,
        boolean exact,
        boolean opening,
        BooleanSupplier isAllowed,
        String principal) {}

package io.mlog.partitions;

import io.mlog.core.producer.LateStarts;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.producer.SequenceOutcome;
import io.mlog.model.ErrorCode;
import io.mlog.records.BatchHeader;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for the records that a replica had before its topic was undeleted. They follow from the
 * metadata and the log alone, so they are the same on every leader and after every restart.
 *
 * @param leaderEpoch the first epoch after the undeletion
 * @param renamed whether the topic came back under another name
 * @param missedDeletion whether the broker was offline, so that its high watermark may be outdated
 */
public record Undeletion(int leaderEpoch, boolean renamed, boolean missedDeletion) {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /** The end of the earlier records. It can be too high once they have all left the log. */
    long endOffset(PartitionLog log) {
        if (log.latestEpoch() < leaderEpoch) {
            return log.logEndOffset();
        }
        long end = log.endOffsetOfEpoch(leaderEpoch - 1).offset();
        return end >= 0 ? end : log.firstEpoch().offset();
    }

    /**
     * Forgets a producer whose last batch is an earlier one, unless {@code batch} continues or
     * repeats it. Clients count sequences by topic name, and may start again at 0 after a deletion.
     * Such a batch would be acknowledged as a duplicate, and lost. Called with the partition's
     * lock.
     */
    SequenceOutcome review(
            ReplicaState replica,
            LateStarts lateStarts,
            ByteBuffer batch,
            int at,
            SequenceOutcome judged) {
        ProducerStates producers = replica.producers();
        long producerId = BatchHeader.producerId(batch, at);
        if (!producers.isIdleFrom(producerId, endOffset(replica.log()))) {
            return judged;
        }
        boolean applies =
                switch (judged) {
                    case SequenceOutcome.Accept _ -> !renamed;
                    case SequenceOutcome.Duplicate duplicate ->
                            !renamed
                                    && SharedProducerIds.hasTimestamp(
                                            replica.log(),
                                            duplicate.baseOffset(),
                                            BatchHeader.baseTimestamp(batch, at));
                    case SequenceOutcome.Refuse rejection ->
                            rejection.error() == ErrorCode.INVALID_PRODUCER_EPOCH;
                };
        if (applies) {
            return judged;
        }
        // The batch may only have overtaken a rejected one, so the producer first sends its oldest.
        SequenceOutcome start =
                renamed
                        ? new SequenceOutcome.Accept()
                        : lateStarts.check(
                                producerId,
                                BatchHeader.producerEpoch(batch, at),
                                BatchHeader.baseSequence(batch, at));
        if (start instanceof SequenceOutcome.Accept) {
            producers.forget(producerId);
        }
        return start;
    }

    /** Saves earlier records that a follower is about to truncate, if they may be committed. */
    void saveFrom(long offset, PartitionLog log) {
        long from = Math.max(offset, log.logStartOffset());
        if (!missedDeletion || log.latestEpoch() >= leaderEpoch || from >= log.logEndOffset()) {
            return;
        }
        LOG.warn(
                "{} was undeleted without this replica's records from offset {} on, which may have been committed; they are saved in {}",
                log.topicPartition(),
                from,
                log.keepCopyFrom(from));
    }
}

package io.mlog.partitions;

import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.producer.LateStarts;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.producer.SequenceOutcome;
import io.mlog.model.ErrorCode;
import io.mlog.records.BatchHeader;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for the records that a replica had before its topic was undeleted. They follow from the
 * metadata and the log alone, so they are the same on every leader and after every restart.
 *
 * @param leaderEpoch the first epoch after the undeletion
 * @param renamed whether the topic came back under another name
 * @param missedDeletion whether the broker was offline, so that its high watermark may be outdated
 * @param transactions null if no coordinator ends the transactions from before the undeletion
 */
public record Undeletion(
        int leaderEpoch,
        boolean renamed,
        boolean missedDeletion,
        @Nullable KeptTransactions transactions) {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /**
     * Whether the leader must commit or abort the producer's open transaction. Empty if there is
     * none, or if its coordinator will send the marker. Called with the partition's lock.
     */
    Optional<Boolean> commits(ReplicaState replica, long producerId) {
        long firstOffset = replica.producers().openOffset(producerId);
        PartitionLog log = replica.log();
        if (firstOffset < 0 || !isBefore(firstOffset, leaderEpoch, log)) {
            return Optional.empty();
        }
        if (transactions == null
                || isBefore(
                        firstOffset,
                        transactions.abortBelow().getOrDefault(log.topicPartition().partition(), 0),
                        log)) {
            return Optional.of(false);
        }
        return transactions.outcomes().stream()
                .filter(each ->
                        each.producerId() == producerId
                                && isBefore(firstOffset, each.lastEpoch() + 1, log))
                .findFirst()
                .map(KeptTransactions.Outcome::commit);
    }

    /**
     * Whether no member of the last ISR had kept the log, and nothing was appended since. Offsets
     * after its end may then have been used.
     */
    boolean lacksItsEnd(PartitionLog log) {
        return transactions != null
                && log.latestEpoch() < leaderEpoch
                && transactions.abortBelow().getOrDefault(log.topicPartition().partition(), 0)
                        == leaderEpoch;
    }

    private static boolean isBefore(long offset, int epoch, PartitionLog log) {
        return log.latestEpoch() < epoch
                || (epoch > 0 && offset < log.endOffsetOfEpoch(epoch - 1).offset());
    }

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
        if (!producers.wroteOnlyBelow(producerId, endOffset(replica.log()))) {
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
        // An open transaction stays, and its next append restarts the sequences.
        if (start instanceof SequenceOutcome.Accept && producers.openOffset(producerId) < 0) {
            producers.forget(producerId);
        }
        return start;
    }

    /**
     * Sets aside earlier records that a follower is about to truncate, if they may be committed.
     */
    void saveFrom(long offset, PartitionLog log) {
        long from = Math.max(offset, log.logStartOffset());
        if (!missedDeletion || log.latestEpoch() >= leaderEpoch || from >= log.logEndOffset()) {
            return;
        }
        LOG.warn(
                "{} was undeleted without this replica's records from offset {} on, which may have been committed; they are set aside in {}",
                log.topicPartition(),
                from,
                log.setAsideFrom(from));
    }
}

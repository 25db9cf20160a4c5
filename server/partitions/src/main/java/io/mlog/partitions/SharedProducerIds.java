package io.mlog.partitions;

import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.core.producer.SequenceOutcome;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Tells a retry from the batch of another producer with the same ID. A producer that has run since
 * before the cluster's first link can have the ID of one in the copied log. Its records would be
 * acknowledged as duplicates, and lost. Called with the partition's lock.
 */
final class SharedProducerIds {
    private SharedProducerIds() {}

    /**
     * Replaces a duplicate that the log does not confirm with OUT_OF_ORDER_SEQUENCE_NUMBER. The
     * Java client then sends the batch again with a new epoch.
     */
    static SequenceOutcome review(
            ReplicaState replica, ByteBuffer batch, int at, SequenceOutcome judged) {
        long producerId = BatchHeader.producerId(batch, at);
        if (!(replica.link() instanceof LinkView.Writable link)
                || link.firstEpoch() == 0
                || !ProducerIdRange.isShared(producerId)) {
            return judged;
        }
        boolean unconfirmed =
                switch (judged) {
                    case SequenceOutcome.Accept _ -> false;
                    case SequenceOutcome.Duplicate duplicate ->
                            !hasTimestamp(
                                    replica.log(),
                                    duplicate.baseOffset(),
                                    BatchHeader.baseTimestamp(batch, at));
                    case SequenceOutcome.Refuse refusal ->
                            refusal.error() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
                };
        return unconfirmed
                ? new SequenceOutcome.Refuse(
                        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                        "producer ID %d may also be in use by a producer of the link's source: restart this producer"
                                .formatted(producerId))
                : judged;
    }

    static boolean hasTimestamp(PartitionLog log, long offset, long timestamp) {
        RecordsSlice stored = RecordsSlice.EMPTY;
        try {
            stored = log.read(offset, 1, log.logEndOffset(), true);
            ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
            stored.read(0, header);
            return !header.hasRemaining() && BatchHeader.baseTimestamp(header, 0) == timestamp;
        } catch (IOException | MlogException deletedOrUnreadable) {
            return false;
        } finally {
            stored.release();
        }
    }
}

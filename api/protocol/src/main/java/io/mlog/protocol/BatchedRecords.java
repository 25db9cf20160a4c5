package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchLimits;
import io.mlog.records.BatchStamp;
import io.mlog.records.Codec;
import io.mlog.records.Recompression;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The records of a ProduceBatch request that has arrived in a {@link BatchFrame}. The broker
 * appends the batch as it is, and never reads the elements of this list. The batch is a view of the
 * payload until {@link #detach}. One thread at a time.
 *
 * @hidden For mlog's own modules.
 */
public final class BatchedRecords extends AbstractList<NewRecord> {
    private static final BatchLimits ONE_BATCH = BatchLimits.anyTimestamp(Integer.MAX_VALUE, 1);

    private final boolean brokerTime;
    private final int count;
    private ByteBuffer batch;
    private @Nullable List<NewRecord> decoded;

    /**
     * Validates the header and the checksum, because {@link #finish} replaces the checksum. The
     * partition validates the records, as it does for a Kafka client.
     *
     * @throws MlogException as {@link BatchCheck#produced}
     */
    BatchedRecords(ByteBuffer batch, boolean brokerTime) {
        BatchCheck.produced(batch, ONE_BATCH);
        if (BatchHeader.attributes(batch, 0) != 0) {
            throw new MlogException(
                    ErrorCode.INVALID_RECORD,
                    "the record batch of a ProduceBatch request must not be compressed or transactional");
        }
        this.batch = batch;
        this.brokerTime = brokerTime;
        this.count = BatchHeader.recordCount(batch, 0);
    }

    /** Copies the batch, so that the payload's buffer can be reused. */
    public void detach() {
        batch = ByteBuffer.allocate(batch.remaining()).put(batch).flip();
    }

    /**
     * Returns the batch to append. This may write into the payload's buffer.
     *
     * @param nowMs the timestamp of the records, unless they have their own
     * @throws MlogException as {@link Recompression#to}
     */
    public ByteBuffer finish(Codec codec, long nowMs) {
        if (brokerTime) {
            BatchStamp.createTime(batch, 0, nowMs);
        }
        return Recompression.to(codec, batch, Room.UNSHARED);
    }

    Optional<ProducerStamp> stamp() {
        long producerId = BatchHeader.producerId(batch, 0);
        return producerId == BatchHeader.NO_PRODUCER_ID
                ? Optional.empty()
                : Optional.of(
                        new ProducerStamp(
                                producerId,
                                BatchHeader.producerEpoch(batch, 0),
                                BatchHeader.baseSequence(batch, 0)));
    }

    @Override
    public int size() {
        return count;
    }

    @Override
    public NewRecord get(int index) {
        if (decoded == null) {
            List<FetchedRecord> records = new ArrayList<>();
            BatchDecoder.addRecords(batch, records);
            decoded = records.stream().map(this::produced).toList();
        }
        return decoded.get(index);
    }

    private NewRecord produced(FetchedRecord record) {
        return new NewRecord(
                record.key(),
                record.value(),
                record.headers(),
                brokerTime ? OptionalLong.empty() : OptionalLong.of(record.timestampMs()));
    }
}

package io.mlog.simulation;

import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Small record batches, as producers build them. */
final class Batches {
    private static final long TIMESTAMP_MS = 1_800_000_000_000L;

    private static final int LARGE_BYTES = 4096;

    private Batches() {}

    /**
     * A batch of {@code count} records that contain their producer's id; not idempotent without a
     * producer id.
     */
    static ByteBuffer of(long producerId, int sequence, int count) {
        return of(producerId, sequence, count, false);
    }

    /** The same, with keys if the topic is compacted. */
    static ByteBuffer of(long producerId, int sequence, int count, boolean keyed) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 20);
        builder.reset(Codec.NONE);
        if (producerId != BatchHeader.NO_PRODUCER_ID) {
            builder.producer(producerId, (short) 0, sequence);
        }
        for (int i = 0; i < count; i++) {
            byte[] value = (producerId + "/" + (sequence + i)).getBytes(StandardCharsets.US_ASCII);
            append(builder, value, keyed);
        }
        return copy(builder.build());
    }

    /** A batch with one record that is too large for the simulated journal. */
    static ByteBuffer large(boolean keyed) {
        RecordBatchBuilder builder = new RecordBatchBuilder(2 * LARGE_BYTES, 1 << 20);
        builder.reset(Codec.NONE);
        append(builder, new byte[LARGE_BYTES], keyed);
        return copy(builder.build());
    }

    private static void append(RecordBatchBuilder builder, byte[] value, boolean keyed) {
        builder.append(
                TIMESTAMP_MS,
                keyed ? ByteBuffer.allocate(1) : null,
                ByteBuffer.wrap(value),
                List.of());
    }

    /** A batch of {@code count} records that contain the number of their transaction. */
    static ByteBuffer inTransaction(
            int number, TransactionalProducer producer, int sequence, int count) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1 << 20);
        builder.reset(Codec.NONE);
        builder.producer(producer.producerId(), producer.epoch(), sequence);
        builder.transactional();
        byte[] value = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        for (int i = 0; i < count; i++) {
            builder.appendValue(TIMESTAMP_MS, value, 0, value.length);
        }
        return copy(builder.build());
    }

    static int transactionOf(ByteBuffer batches, int at) {
        try (RecordReader records = RecordReader.open(batches, at, 1 << 20)) {
            return Objects.requireNonNull(records.next().value()).getInt();
        }
    }

    /** A copy: appending a batch writes offsets into it. */
    static ByteBuffer copy(ByteBuffer batch) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
        return copy.put(batch.duplicate()).flip();
    }
}

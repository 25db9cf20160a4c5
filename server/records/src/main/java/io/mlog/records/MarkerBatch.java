package io.mlog.records;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The control batch that ends a transaction in one partition, in Kafka's format: one record, no
 * sequence.
 *
 * <pre>
 * key    int16 version 0, int16 type: 0 abort, 1 commit
 * value  int16 version 0, int32 coordinator epoch
 * </pre>
 */
public record MarkerBatch(long producerId, short epoch, boolean commit, int coordinatorEpoch) {
    /** No marker is larger: it has 78 bytes, and a few more with a delete horizon. */
    public static final int MAX_BYTES = 128;

    private static final short ABORT = 0;
    private static final short COMMIT = 1;
    private static final int KEY_BYTES = 4;
    private static final int VALUE_BYTES = 6;

    /** The whole batch, with base offset 0. */
    public ByteBuffer encode(long nowMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(MAX_BYTES, MAX_BYTES);
        builder.control(producerId, epoch);
        builder.append(
                nowMs,
                ByteBuffer.allocate(KEY_BYTES).putShort(2, commit ? COMMIT : ABORT),
                ByteBuffer.allocate(VALUE_BYTES).putInt(2, coordinatorEpoch),
                List.of());
        return builder.build();
    }

    /**
     * Whether the header at index {@code at} may be a marker's, so that its batch is worth reading.
     */
    public static boolean mayBe(ByteBuffer header, int at) {
        return BatchHeader.control(header, at) && BatchHeader.sizeBytes(header, at) <= MAX_BYTES;
    }

    /**
     * The marker at index {@code at}; empty for any other batch, of which the header is enough.
     *
     * @throws io.mlog.model.MlogException CORRUPT_MESSAGE
     */
    public static Optional<MarkerBatch> read(ByteBuffer batch, int at) {
        if (!mayBe(batch, at)) {
            return Optional.empty();
        }
        try (RecordReader records = RecordReader.open(batch, at, MAX_BYTES)) {
            return records.hasNext() ? of(batch, at, records.next()) : Optional.empty();
        }
    }

    private static Optional<MarkerBatch> of(ByteBuffer batch, int at, LogRecord record) {
        ByteBuffer key = record.key();
        ByteBuffer value = record.value();
        if (key == null
                || key.remaining() < KEY_BYTES
                || value == null
                || value.remaining() < VALUE_BYTES) {
            return Optional.empty();
        }
        short type = key.getShort(key.position() + 2);
        return type == ABORT || type == COMMIT
                ? Optional.of(
                        new MarkerBatch(
                                BatchHeader.producerId(batch, at),
                                BatchHeader.producerEpoch(batch, at),
                                type == COMMIT,
                                value.getInt(value.position() + 2)))
                : Optional.empty();
    }
}

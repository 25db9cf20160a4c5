package io.mlog.links.copy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import io.mlog.records.SnappyBlocks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Converts the message formats v0 and v1, which Kafka serves as they were stored. Each message, or
 * compressed set of messages, becomes one v2 batch with the same offsets, timestamps and codec, and
 * without a leader epoch. Any thread.
 */
public final class LegacyBatches {
    private static final int CHUNK_BYTES = 16 << 10;

    /** A growing array needs three times its content, and the converted batch is held twice. */
    private static final int COPIES = 6;

    private LegacyBatches() {}

    public static boolean isLegacy(ByteBuffer records, int at) {
        byte magic = BatchHeader.magic(records, at);
        return magic == RecordBatch.MAGIC_VALUE_V0 || magic == RecordBatch.MAGIC_VALUE_V1;
    }

    /**
     * Converts some of the leading legacy batches, and advances the position past them. The
     * result's capacity stays taken from {@code room}.
     *
     * @param fromOffset earlier records are omitted, because compaction moves the start of a set
     * @throws MlogException CORRUPT_MESSAGE, or a failure of {@link Room#take}
     */
    public static ByteBuffer convert(ByteBuffer records, long fromOffset, Room room) {
        ByteArrayOutputStream converted = new ByteArrayOutputStream();
        int at = records.position();
        while (converted.size() < CHUNK_BYTES
                && BatchCopy.isWhole(records, at)
                && isLegacy(records, at)) {
            int size = BatchHeader.sizeBytes(records, at);
            try {
                ByteBuffer batch = convertOne(records.slice(at, size), fromOffset, room);
                converted.write(
                        batch.array(), batch.arrayOffset() + batch.position(), batch.remaining());
            } catch (IOException
                    | KafkaException
                    | IllegalArgumentException
                    | IndexOutOfBoundsException e) {
                throw new MlogException(
                        ErrorCode.CORRUPT_MESSAGE,
                        "the source's batch at offset %d in message format v%d is invalid: %s"
                                .formatted(
                                        BatchHeader.baseOffset(records, at),
                                        BatchHeader.magic(records, at),
                                        e.getMessage()));
            }
            at += size;
        }
        records.position(at);
        room.take(converted.size());
        return ByteBuffer.wrap(converted.toByteArray());
    }

    private static ByteBuffer convertOne(ByteBuffer bytes, long fromOffset, Room room)
            throws IOException {
        AbstractLegacyRecordBatch outer =
                message(MemoryRecords.readableRecords(bytes).firstBatch());
        Compression codec = Compression.of(outer.compressionType()).build();
        ByteBuffer plain = outer.isCompressed() ? decompress(outer, codec, room) : bytes;
        room.take(outer.isCompressed() ? 0 : (long) COPIES * plain.remaining());
        MemoryRecords messages = MemoryRecords.readableRecords(plain);
        if (messages.validBytes() != plain.remaining() || !plain.hasRemaining()) {
            throw new IOException("its compressed messages are incomplete");
        }
        // In v1 the inner offsets are relative, and the outer offset is that of the last message.
        long shift = 0;
        if (outer.magic() == RecordBatch.MAGIC_VALUE_V1) {
            for (RecordBatch each : messages.batches()) {
                shift = outer.lastOffset() - each.lastOffset();
            }
        }
        boolean appendTime = outer.timestampType() == TimestampType.LOG_APPEND_TIME;
        MemoryRecordsBuilder builder = null;
        try {
            for (RecordBatch each : messages.batches()) {
                AbstractLegacyRecordBatch message = message(each);
                long offset = message.lastOffset() + shift;
                if (offset < fromOffset) {
                    continue;
                }
                if (builder == null) {
                    builder =
                            MemoryRecords.builder(
                                    ByteBuffer.allocate(BatchHeader.SIZE + bytes.remaining()),
                                    RecordBatch.MAGIC_VALUE_V2,
                                    codec,
                                    appendTime
                                            ? TimestampType.LOG_APPEND_TIME
                                            : TimestampType.CREATE_TIME,
                                    offset,
                                    outer.timestamp());
                }
                builder.appendWithOffset(
                        offset,
                        appendTime ? outer.timestamp() : message.timestamp(),
                        message.key(),
                        message.value());
            }
        } finally {
            if (builder != null) {
                builder.close();
            }
        }
        room.giveBack((long) COPIES * plain.remaining());
        return builder == null ? ByteBuffer.allocate(0) : builder.build().buffer();
    }

    private static AbstractLegacyRecordBatch message(RecordBatch batch) throws IOException {
        if (!(batch instanceof AbstractLegacyRecordBatch message)) {
            throw new IOException("it contains a batch in format v" + batch.magic());
        }
        message.ensureValid();
        return message;
    }

    /** Kafka's own iterator would allocate any size that the compressed data claims. */
    private static ByteBuffer decompress(
            AbstractLegacyRecordBatch outer, Compression codec, Room room) throws IOException {
        if (!outer.hasValue()) {
            throw new IOException("it is compressed, but has no value");
        }
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        try (InputStream in =
                outer.compressionType() == CompressionType.SNAPPY
                        ? new SnappyBlocks(outer.value(), Integer.MAX_VALUE, room)
                        : codec.wrapForInput(
                                outer.value(), outer.magic(), BufferSupplier.NO_CACHING)) {
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                room.take((long) COPIES * count);
                plain.write(chunk, 0, count);
            }
        }
        return ByteBuffer.wrap(plain.toByteArray());
    }
}

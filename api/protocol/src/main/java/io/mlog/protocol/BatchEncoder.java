package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds record batches from the records of requests and responses. Any thread.
 *
 * @hidden For mlog's own modules.
 */
public final class BatchEncoder {
    private static final int INITIAL_BYTES = 16 * 1024;

    /** A thread does not keep the memory of a larger batch. */
    private static final int KEPT_BYTES = 1 << 20;

    private final int maxBatchBytes;
    private final ThreadLocal<RecordBatchBuilder> builders;

    /** Builds batches of at most that size before compression. */
    public BatchEncoder(int maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
        int initialBytes = Math.max(BatchHeader.SIZE, Math.min(INITIAL_BYTES, maxBatchBytes));
        this.builders =
                ThreadLocal.withInitial(() -> new RecordBatchBuilder(initialBytes, maxBatchBytes));
    }

    /**
     * The batch of the records, in their order; valid until this thread builds the next one.
     *
     * @param nowMs timestamp of the records that have none of their own, ms since the epoch
     * @throws MlogException RECORD_LIST_TOO_LARGE when they do not fit one batch,
     *     UNSUPPORTED_COMPRESSION_TYPE when the codec cannot be loaded
     */
    public ByteBuffer batch(
            List<NewRecord> records, Codec codec, Optional<ProducerStamp> stamp, long nowMs) {
        RecordBatchBuilder builder = builders.get();
        builder.reset(codec);
        if (stamp.isPresent()) {
            ProducerStamp from = stamp.get();
            builder.producer(from.producerId(), from.producerEpoch(), from.sequence());
        }
        for (int i = 0; i < records.size(); i++) {
            NewRecord record = records.get(i);
            long timestampMs = record.timestampMs().orElse(nowMs);
            if (!append(builder, timestampMs, record.key(), record.value(), record.headers())) {
                builders.remove();
                throw new MlogException(
                        ErrorCode.RECORD_LIST_TOO_LARGE,
                        "record "
                                + (i + 1)
                                + " of "
                                + records.size()
                                + " exceeds the batch size limit of "
                                + maxBatchBytes
                                + " bytes; send fewer or smaller records");
            }
        }
        ByteBuffer batch = builder.build();
        if (builder.sizeBytes() > KEPT_BYTES) {
            builders.remove();
        }
        return batch;
    }

    /**
     * Builds one batch of fetched records, with their offsets, in memory of its own.
     *
     * @return empty if the batch would exceed {@code maxBytes}, or cannot represent the records
     */
    public static Optional<ByteBuffer> fetched(List<FetchedRecord> records, int maxBytes) {
        long baseOffset = records.getFirst().offset();
        RecordBatchBuilder builder = new RecordBatchBuilder(maxBytes, maxBytes);
        long lastDelta = -1;
        for (FetchedRecord record : records) {
            long delta = record.offset() - baseOffset;
            long timestampMs = record.timestampMs();
            if (delta <= lastDelta || delta >= Integer.MAX_VALUE || timestampMs < -1) {
                return Optional.empty();
            }
            lastDelta = delta;
            builder.skipTo((int) delta);
            if (!append(builder, timestampMs, record.key(), record.value(), record.headers())) {
                return Optional.empty();
            }
        }
        ByteBuffer batch = builder.build();
        BatchHeader.assign(batch, 0, baseOffset, -1);
        return Optional.of(batch);
    }

    private static boolean append(
            RecordBatchBuilder builder,
            long timestampMs,
            @Nullable Bytes key,
            @Nullable Bytes value,
            List<RecordHeader> headers) {
        if (key == null && headers.isEmpty() && value != null) {
            return builder.appendValue(timestampMs, value.array(), value.offset(), value.length());
        }
        return builder.append(timestampMs, buffer(key), buffer(value), headers(headers));
    }

    private static List<io.mlog.records.RecordHeader> headers(List<RecordHeader> headers) {
        if (headers.isEmpty()) {
            return List.of();
        }
        List<io.mlog.records.RecordHeader> converted = new ArrayList<>(headers.size());
        for (RecordHeader header : headers) {
            converted.add(new io.mlog.records.RecordHeader(header.key(), buffer(header.value())));
        }
        return Collections.unmodifiableList(converted);
    }

    private static @Nullable ByteBuffer buffer(@Nullable Bytes bytes) {
        return bytes == null
                ? null
                : ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    }
}

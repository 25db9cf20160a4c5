package io.mlog.rpc;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProducerStamp;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds a record batch from a request's records, in memory kept for each thread. */
final class JsonBatchBuilder {
    private static final int INITIAL_BYTES = 16 * 1024;

    /** A thread does not keep the memory of a larger batch. */
    private static final int KEPT_BYTES = 1 << 20;

    private final int maxBatchBytes;
    private final ThreadLocal<RecordBatchBuilder> builders;

    JsonBatchBuilder(int maxBatchBytes) {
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
    ByteBuffer batch(
            List<NewRecord> records, Codec codec, Optional<ProducerStamp> stamp, long nowMs) {
        RecordBatchBuilder builder = builders.get();
        builder.reset(codec);
        if (stamp.isPresent()) {
            ProducerStamp from = stamp.get();
            builder.producer(from.producerId(), from.producerEpoch(), from.sequence());
        }
        for (int i = 0; i < records.size(); i++) {
            if (!append(builder, records.get(i), nowMs)) {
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
     * The codec with that name in requests.
     *
     * @throws MlogException UNSUPPORTED_COMPRESSION_TYPE when there is none of that name
     */
    static Codec codec(Optional<String> name) {
        if (name.isEmpty()) {
            return Codec.NONE;
        }
        for (Codec codec : Codec.values()) {
            if (codec.name().toLowerCase(Locale.ROOT).equals(name.get())) {
                return codec;
            }
        }
        throw new MlogException(
                ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                "compression '"
                        + name.get()
                        + "' is not known; use none, gzip, snappy, lz4 or zstd");
    }

    private static boolean append(RecordBatchBuilder builder, NewRecord record, long nowMs) {
        long timestampMs = record.timestampMs().orElse(nowMs);
        Bytes value = record.value();
        if (record.key() == null && record.headers().isEmpty() && value != null) {
            return builder.appendValue(timestampMs, value.array(), value.offset(), value.length());
        }
        return builder.append(
                timestampMs, buffer(record.key()), buffer(value), headers(record.headers()));
    }

    private static List<RecordHeader> headers(List<io.mlog.protocol.RecordHeader> headers) {
        return headers.isEmpty()
                ? List.of()
                : headers.stream()
                        .map(each -> new RecordHeader(each.key(), buffer(each.value())))
                        .toList();
    }

    private static @Nullable ByteBuffer buffer(@Nullable Bytes bytes) {
        return bytes == null
                ? null
                : ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    }
}

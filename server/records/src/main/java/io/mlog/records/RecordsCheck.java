package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPlacement;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.records.BadRecords.BadRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates the records inside a producer's batches before they are appended. The records must
 * match the batch header, because no consumer can read past records that do not. Their keys and
 * timestamps must be valid for the topic. Compressed records are decompressed for the validation,
 * and the decompressed bytes are discarded.
 *
 * <p>One thread uses an instance, for one partition of a request.
 */
public final class RecordsCheck {
    private static final int MAX_REPORTED_RECORDS = 1000;

    /** The maximum size of a batch after decompression. */
    public static final int MAX_DECOMPRESSED_BYTES = 256 << 20;

    private static final long NO_TIMESTAMP = -1;

    private final BatchLimits limits;
    private final KeyCheck keys;

    /** Null if a key may be in any partition. */
    private final @Nullable KeyPlacement placement;

    private final @Nullable AppendHeaderScan headerScan;
    private final long nowMs;
    private final Room memory;
    private final List<BadRecord> bad = new ArrayList<>(0);
    private ErrorCode code = ErrorCode.NONE;
    private int count;
    private int badCount;
    private long maxTimestampMs;
    private int maxRecordBytes;

    private RecordsCheck(
            BatchLimits limits,
            KeyCheck keys,
            @Nullable AppendHeaderScan headerScan,
            long nowMs,
            Room memory) {
        this.headerScan = headerScan;
        this.memory = memory;
        this.limits = limits;
        this.keys = keys;
        this.placement =
                keys.checksPartition()
                        ? new KeyPlacement(keys.partitioner(), keys.partitions())
                        : null;
        this.nowMs = nowMs;
    }

    /**
     * Validates the batches between the buffer's position and limit, which must have passed {@link
     * BatchCheck#produced}. Corrects the maximum timestamp in each header where it is wrong,
     * because searches by timestamp rely on it.
     *
     * @param nowMs the broker's clock, in ms since the epoch
     * @return the invalid records; empty if all records are valid
     * @throws MlogException INVALID_RECORD if the records do not match the header,
     *     MESSAGE_TOO_LARGE if the decompressed batch is too large, UNSUPPORTED_COMPRESSION_TYPE,
     *     and the errors of {@link Room#take}
     */
    public static Optional<BadRecords> produced(
            ByteBuffer batches, BatchLimits limits, KeyCheck keys, long nowMs, Room memory) {
        return produced(batches, limits, keys, null, nowMs, memory);
    }

    /** The same, and passes the names of all headers to {@code headerScan}, if there is one. */
    public static Optional<BadRecords> produced(
            ByteBuffer batches,
            BatchLimits limits,
            KeyCheck keys,
            @Nullable AppendHeaderScan headerScan,
            long nowMs,
            Room memory) {
        RecordsCheck check = new RecordsCheck(limits, keys, headerScan, nowMs, memory);
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            check.batch(batches, at);
        }
        return check.result();
    }

    private void batch(ByteBuffer batches, int at) {
        int records = BatchHeader.recordCount(batches, at);
        long baseMs = BatchHeader.baseTimestamp(batches, at);
        maxTimestampMs = NO_TIMESTAMP;
        maxRecordBytes =
                BatchHeader.codecId(batches, at) == Codec.NONE.id()
                        ? Integer.MAX_VALUE
                        : limits.maxRecordBytes();
        int i = 0;
        int maxBytes =
                keys.required() ? RewrittenBatch.MAX_DECOMPRESSED_BYTES : MAX_DECOMPRESSED_BYTES;
        try (RecordBytes bytes = RecordBytes.of(batches, at, maxBytes, memory)) {
            for (; i < records; i++) {
                record(bytes, i, baseMs);
            }
            if (!bytes.atEnd()) {
                i--;
                throw new RecordFormatException("unexpected bytes follow the last record");
            }
        } catch (RecordFormatException e) {
            throw new MlogException(
                    ErrorCode.INVALID_RECORD,
                    "record %s of %s in the batch is invalid: %s"
                            .formatted(i, records, e.getMessage()));
        } catch (MlogException e) {
            throw e.code() == ErrorCode.CORRUPT_MESSAGE
                    ? new MlogException(ErrorCode.INVALID_RECORD, e.reason())
                    : e;
        }
        if (maxTimestampMs != BatchHeader.maxTimestamp(batches, at)) {
            BatchStamp.maxTimestamp(batches, at, maxTimestampMs);
        }
    }

    /**
     * Validates one record. A wrong field length is detected because the fields then do not end
     * where the record ends.
     */
    private void record(RecordBytes bytes, int index, long baseMs) {
        long length = bytes.nextVarint();
        long end = bytes.position() + length;
        bytes.next(); // attributes, currently unused
        long delta = bytes.nextVarint();
        if (bytes.nextVarint() != index) {
            throw new RecordFormatException("its offset delta is not " + index);
        }
        boolean hasKey =
                placement == null ? skipField(bytes, "key", end) : placeKey(bytes, placement, end);
        skipField(bytes, "value", end);
        for (long headers = bytes.nextVarint(); headers != 0; headers--) {
            int nameBytes =
                    headers < 0 ? -1 : (int) Math.max(-1, fieldLength(bytes, "header key", end));
            if (nameBytes < 0) {
                throw new RecordFormatException("one of its headers has no key");
            } else if (headerScan == null) {
                bytes.skip(nameBytes);
            } else {
                headerScan.readName(bytes, nameBytes);
            }
            skipField(bytes, "header value", end);
        }
        if (bytes.position() != end) {
            throw new RecordFormatException(
                    "its length is %s, but its fields occupy %s"
                            .formatted(length, Plural.of(bytes.position() - end + length, "byte")));
        }
        count++;
        if (length > maxRecordBytes) {
            reject(
                    index,
                    ErrorCode.INVALID_RECORD,
                    "it has %s bytes after decompression, more than max.decompressed.message.bytes %s"
                            .formatted(length, maxRecordBytes));
        }
        if (keys.required() && !hasKey) {
            reject(
                    index,
                    ErrorCode.INVALID_RECORD,
                    "it has no key, which a compacted topic requires (cleanup.policy=compact)");
        }
        if (hasKey && placement != null && placement.partition() != keys.partition()) {
            // Only the reported records are worth a formatted text.
            String reason =
                    bad.size() < MAX_REPORTED_RECORDS ? keys.misplaced(placement.partition()) : "";
            reject(index, ErrorCode.INVALID_RECORD, reason);
        }
        timestamp(index, baseMs, delta);
    }

    private static boolean placeKey(RecordBytes bytes, KeyPlacement placement, long end) {
        long length = fieldLength(bytes, "key", end);
        if (length >= 0) {
            placement.begin((int) length);
            bytes.pass((int) length, placement);
        }
        return length >= 0;
    }

    private static boolean skipField(RecordBytes bytes, String field, long end) {
        long length = fieldLength(bytes, field, end);
        if (length > 0) {
            bytes.skip((int) length);
        }
        return length >= 0;
    }

    private static long fieldLength(RecordBytes bytes, String field, long end) {
        long length = bytes.nextVarint();
        if (length > end - bytes.position()) {
            throw new RecordFormatException(
                    "its %s has length %s, with only %s remaining"
                            .formatted(field, length, Plural.of(end - bytes.position(), "byte")));
        }
        return length;
    }

    private void timestamp(int index, long baseMs, long delta) {
        long timestampMs = baseMs + delta;
        boolean overflowed = ((baseMs ^ timestampMs) & (delta ^ timestampMs)) < 0;
        maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
        if (timestampMs < NO_TIMESTAMP || overflowed) {
            reject(index, ErrorCode.INVALID_TIMESTAMP, "its timestamp is negative or too large");
        } else if (timestampMs - nowMs > limits.maxFutureMs()) {
            reject(
                    index,
                    ErrorCode.INVALID_TIMESTAMP,
                    "its timestamp %s is more than %s ms after the broker's clock %s (message.timestamp.after.max.ms)"
                            .formatted(timestampMs, limits.maxFutureMs(), nowMs));
        } else if (nowMs - timestampMs > limits.maxPastMs() && timestampMs != NO_TIMESTAMP) {
            reject(
                    index,
                    ErrorCode.INVALID_TIMESTAMP,
                    "its timestamp %s is more than %s ms before the broker's clock %s (message.timestamp.before.max.ms)"
                            .formatted(timestampMs, limits.maxPastMs(), nowMs));
        }
    }

    private void reject(int index, ErrorCode errorCode, String reason) {
        badCount++;
        if (bad.size() < MAX_REPORTED_RECORDS) {
            bad.add(new BadRecord(index, reason));
        }
        if (code != ErrorCode.INVALID_TIMESTAMP) {
            code = errorCode;
        }
    }

    private Optional<BadRecords> result() {
        if (bad.isEmpty()) {
            return Optional.empty();
        }
        BadRecord first = bad.getFirst();
        String message =
                "%s of %s failed validation, so the batch is rejected; record %s: %s"
                        .formatted(
                                badCount,
                                Plural.of(count, "record"),
                                first.index(),
                                first.reason());
        return Optional.of(new BadRecords(code, message, bad));
    }
}

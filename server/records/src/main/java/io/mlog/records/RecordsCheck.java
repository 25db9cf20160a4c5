package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.records.BadRecords.BadRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks the records inside a producer's batches before they are appended: whether they are what
 * the batch's header says, since no reader gets past records that are not; and whether their keys
 * and timestamps are what the topic takes. Compressed records are decompressed for that, and
 * nothing of them is kept. Used by one thread for one partition of a request.
 */
public final class RecordsCheck {
    private static final int MOST_NAMED = 1000;

    /** Most bytes to which a batch may decompress. */
    public static final int MAX_DECOMPRESSED_BYTES = 256 << 20;

    private static final long NO_TIMESTAMP = -1;

    private final BatchLimits limits;
    private final boolean keyed;
    private final long nowMs;
    private final Room room;
    private final List<BadRecord> bad = new ArrayList<>(0);
    private ErrorCode code = ErrorCode.NONE;
    private int count;
    private int badCount;
    private long largestMs;
    private int maxRecordBytes;

    private RecordsCheck(BatchLimits limits, boolean keyed, long nowMs, Room room) {
        this.room = room;
        this.limits = limits;
        this.keyed = keyed;
        this.nowMs = nowMs;
    }

    /**
     * Checks batches that {@link BatchCheck#produced} has passed, between position and limit.
     * Writes the largest timestamp into headers that do not have it, since searches by time rely on
     * it.
     *
     * @param keyed whether every record must have a key, as in a compacted topic
     * @param nowMs the broker's clock, ms since the epoch
     * @return the records that may not be written; empty when all may
     * @throws MlogException INVALID_RECORD when the bytes are not the records that the header says,
     *     MESSAGE_TOO_LARGE when they decompress to too much, UNSUPPORTED_COMPRESSION_TYPE, and as
     *     {@link Room#take}
     */
    public static Optional<BadRecords> produced(
            ByteBuffer batches, BatchLimits limits, boolean keyed, long nowMs, Room room) {
        RecordsCheck check = new RecordsCheck(limits, keyed, nowMs, room);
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
        largestMs = NO_TIMESTAMP;
        maxRecordBytes =
                BatchHeader.codecId(batches, at) == Codec.NONE.id()
                        ? Integer.MAX_VALUE
                        : limits.maxRecordBytes();
        int i = 0;
        int most = keyed ? RewrittenBatch.MAX_DECOMPRESSED_BYTES : MAX_DECOMPRESSED_BYTES;
        try (RecordBytes bytes = RecordBytes.of(batches, at, most, room)) {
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
                    "record %d of %d in the batch is invalid: %s"
                            .formatted(i, records, e.getMessage()));
        } catch (MlogException e) {
            throw e.code() == ErrorCode.CORRUPT_MESSAGE
                    ? new MlogException(ErrorCode.INVALID_RECORD, e.reason())
                    : e;
        }
        if (largestMs != BatchHeader.maxTimestamp(batches, at)) {
            BatchStamp.maxTimestamp(batches, at, largestMs);
        }
    }

    /** Lengths are checked by where the record ends: a wrong one leads elsewhere or too far. */
    private void record(RecordBytes bytes, int index, long baseMs) {
        long length = bytes.nextVarint();
        long end = bytes.position() + length;
        bytes.next(); // attributes, without a meaning at present
        long delta = bytes.nextVarint();
        if (bytes.nextVarint() != index) {
            throw new RecordFormatException("its offset delta is not " + index);
        }
        boolean hasKey = skipped(bytes, "key", end);
        skipped(bytes, "value", end);
        for (long headers = bytes.nextVarint(); headers != 0; headers--) {
            if (headers < 0 || !skipped(bytes, "header key", end)) {
                throw new RecordFormatException("one of its headers has no key");
            }
            skipped(bytes, "header value", end);
        }
        if (bytes.position() != end) {
            throw new RecordFormatException(
                    "its length is %d, but its fields occupy %s"
                            .formatted(length, Plural.of(bytes.position() - end + length, "byte")));
        }
        count++;
        if (length > maxRecordBytes) {
            refuse(
                    index,
                    ErrorCode.INVALID_RECORD,
                    "it has %d bytes after decompression, more than max.decompressed.message.bytes %d"
                            .formatted(length, maxRecordBytes));
        }
        if (keyed && !hasKey) {
            refuse(
                    index,
                    ErrorCode.INVALID_RECORD,
                    "it has no key, which a compacted topic requires (cleanup.policy=compact)");
        }
        timestamp(index, baseMs, delta);
    }

    private static boolean skipped(RecordBytes bytes, String field, long end) {
        long length = bytes.nextVarint();
        if (length > end - bytes.position()) {
            throw new RecordFormatException(
                    "its %s has length %d, with only %s remaining"
                            .formatted(field, length, Plural.of(end - bytes.position(), "byte")));
        }
        if (length > 0) {
            bytes.skip((int) length);
        }
        return length >= 0;
    }

    private void timestamp(int index, long baseMs, long delta) {
        long timestampMs = baseMs + delta;
        boolean overflown = ((baseMs ^ timestampMs) & (delta ^ timestampMs)) < 0;
        largestMs = Math.max(largestMs, timestampMs);
        if (timestampMs < NO_TIMESTAMP || overflown) {
            refuse(index, ErrorCode.INVALID_TIMESTAMP, "its timestamp is negative or too large");
        } else if (timestampMs - nowMs > limits.maxFutureMs()) {
            refuse(
                    index,
                    ErrorCode.INVALID_TIMESTAMP,
                    "its timestamp %d is more than %d ms after the broker's clock %d (message.timestamp.after.max.ms)"
                            .formatted(timestampMs, limits.maxFutureMs(), nowMs));
        } else if (nowMs - timestampMs > limits.maxPastMs() && timestampMs != NO_TIMESTAMP) {
            refuse(
                    index,
                    ErrorCode.INVALID_TIMESTAMP,
                    "its timestamp %d is more than %d ms before the broker's clock %d (message.timestamp.before.max.ms)"
                            .formatted(timestampMs, limits.maxPastMs(), nowMs));
        }
    }

    private void refuse(int index, ErrorCode why, String reason) {
        badCount++;
        if (bad.size() < MOST_NAMED) {
            bad.add(new BadRecord(index, reason));
        }
        if (code != ErrorCode.INVALID_TIMESTAMP) {
            code = why;
        }
    }

    private Optional<BadRecords> result() {
        if (bad.isEmpty()) {
            return Optional.empty();
        }
        BadRecord first = bad.getFirst();
        String message =
                "%d of %s failed validation, so the batch is rejected; record %d: %s"
                        .formatted(
                                badCount,
                                Plural.of(count, "record"),
                                first.index(),
                                first.reason());
        return Optional.of(new BadRecords(code, message, bad));
    }
}

package io.mlog.records;

import static io.mlog.records.BatchHeader.LOG_OVERHEAD;
import static io.mlog.records.BatchHeader.MAGIC;
import static io.mlog.records.BatchHeader.SIZE;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Validates received bytes before they become part of a log. They must be whole v2 record batches
 * with valid checksums, and their headers must have only values that a producer may write.
 *
 * <p>This class reads only headers and checksums: no record is decoded and nothing is decompressed.
 * {@link RecordsCheck} checks the records, with their timestamps. Buffers are big-endian, on the
 * heap or direct; neither their bytes nor their positions change. The class is stateless, so any
 * thread may call it.
 */
public final class BatchCheck {
    /** Smallest value of the length field: a header without records. */
    static final int MIN_LENGTH = SIZE - LOG_OVERHEAD;

    /** Bytes of the smallest record: seven varints of one byte. */
    private static final int MIN_RECORD_BYTES = 7;

    /** Attributes that have a meaning for a producer: codec and the transactional bit. */
    private static final int PRODUCER_ATTRIBUTES = 0x17;

    private static final int LOG_APPEND_TIME = 0x08;

    private BatchCheck() {}

    /**
     * Checks a producer's bytes between position and limit.
     *
     * @return number of batches, at least 1
     * @throws MlogException CORRUPT_MESSAGE when they are not whole batches, MESSAGE_TOO_LARGE,
     *     UNSUPPORTED_COMPRESSION_TYPE, INVALID_TIMESTAMP for a timestamp type that only brokers
     *     set, or INVALID_RECORD for anything else that a producer may not write
     */
    public static int produced(ByteBuffer batches, BatchLimits limits) {
        int at = batches.position();
        int count = 0;
        do {
            count++;
            if (count > limits.maxBatches()) {
                throw error(
                        ErrorCode.INVALID_RECORD,
                        "the request has more than "
                                + Plural.of(limits.maxBatches(), "record batch", "record batches")
                                + " for one partition");
            }
            checkBatch(batches, at, limits);
            at += BatchHeader.sizeBytes(batches, at);
        } while (at < batches.limit());
        return count;
    }

    /**
     * Checks only the sizes of whole batches.
     *
     * @throws MlogException MESSAGE_TOO_LARGE
     */
    public static void sizes(ByteBuffer batches, BatchLimits limits) {
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            sizeWithin(batches, at, limits.maxBatchBytes());
        }
    }

    /**
     * Tests whether a whole batch with a good checksum starts at index {@code at} and ends at or
     * before the limit. Throws nothing, and allocates almost nothing for a whole batch: for
     * recovery and verification, where any bytes may occur.
     *
     * <p>Returns the first problem, in the order length, magic, truncation, checksum. The other
     * fields are not checked.
     *
     * @param at an index between 0 and the limit
     */
    public static BatchState whole(ByteBuffer buffer, int at) {
        int remaining = buffer.limit() - at;
        if (remaining < LOG_OVERHEAD) {
            return new BatchState.Truncated(LOG_OVERHEAD, remaining);
        }
        int length = BatchHeader.batchLength(buffer, at);
        if (length < MIN_LENGTH) {
            return new BatchState.BadLength(MIN_LENGTH, length);
        }
        if (remaining > 16 && BatchHeader.magic(buffer, at) != MAGIC) {
            return new BatchState.BadMagic(BatchHeader.magic(buffer, at));
        }
        long size = (long) length + LOG_OVERHEAD;
        if (remaining < size) {
            return new BatchState.Truncated(size, remaining);
        }
        long expected = BatchHeader.crc(buffer, at);
        long found = checksum(buffer, at, (int) size);
        return expected == found
                ? BatchState.Whole.INSTANCE
                : new BatchState.BadCrc(expected, found);
    }

    /** The CRC-32C that a batch of {@code size} bytes at {@code at} should carry. */
    static long checksum(ByteBuffer buffer, int at, int size) {
        ByteBuffer covered = buffer.duplicate();
        covered.limit(at + size).position(at + BatchHeader.CRC_START);
        CRC32C crc = new CRC32C();
        crc.update(covered);
        return crc.getValue();
    }

    private static void checkBatch(ByteBuffer buffer, int at, BatchLimits limits) {
        sizeWithin(buffer, at, limits.maxBatchBytes());
        BatchState state = whole(buffer, at);
        if (!state.isWhole()) {
            throw error(
                    state instanceof BatchState.BadMagic
                            ? ErrorCode.INVALID_RECORD
                            : ErrorCode.CORRUPT_MESSAGE,
                    "the record batch at byte "
                            + (at - buffer.position())
                            + " is invalid: "
                            + state.describe());
        }
        attributes(BatchHeader.attributes(buffer, at));
        counts(buffer, at);
        producer(buffer, at);
    }

    /** Checked before the checksum, so that no CRC is computed for an oversized batch. */
    private static void sizeWithin(ByteBuffer buffer, int at, int maxBatchBytes) {
        if (buffer.limit() - at < LOG_OVERHEAD) {
            return;
        }
        long size = (long) BatchHeader.batchLength(buffer, at) + LOG_OVERHEAD;
        if (size > maxBatchBytes) {
            throw error(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a record batch of "
                            + size
                            + " bytes is larger than max.message.bytes "
                            + maxBatchBytes
                            + "; send smaller batches or raise the topic's limit");
        }
    }

    private static void attributes(short attributes) {
        if ((attributes & BatchHeader.CONTROL) != 0) {
            throw error(ErrorCode.INVALID_RECORD, "clients may not write control batches");
        }
        if ((attributes & LOG_APPEND_TIME) != 0) {
            throw error(
                    ErrorCode.INVALID_TIMESTAMP,
                    "clients may not set the timestamp type to log append time");
        }
        if ((attributes & ~PRODUCER_ATTRIBUTES) != 0) {
            throw error(
                    ErrorCode.INVALID_RECORD,
                    "the record batch has unknown attributes 0x"
                            + Integer.toHexString(attributes & 0xFFFF));
        }
        Codec.of(attributes & 0x07);
    }

    private static void counts(ByteBuffer buffer, int at) {
        int count = BatchHeader.recordCount(buffer, at);
        int lastDelta = BatchHeader.lastOffsetDelta(buffer, at);
        if (count < 1) {
            throw error(
                    ErrorCode.INVALID_RECORD,
                    "the record batch has an invalid record count of " + count);
        }
        if (lastDelta != count - 1) {
            throw error(
                    ErrorCode.INVALID_RECORD,
                    "a record batch of "
                            + Plural.of(count, "record")
                            + " has last offset delta "
                            + lastDelta
                            + ", expected "
                            + (count - 1));
        }
        int recordsBytes = BatchHeader.sizeBytes(buffer, at) - SIZE;
        if (recordsBytes == 0
                || (BatchHeader.codecId(buffer, at) == Codec.NONE.id()
                        && (long) count * MIN_RECORD_BYTES > recordsBytes)) {
            throw error(
                    ErrorCode.INVALID_RECORD,
                    "the record batch declares "
                            + Plural.of(count, "record")
                            + ", which cannot fit in "
                            + Plural.of(recordsBytes, "byte"));
        }
    }

    /**
     * Epoch and sequence of a batch without a producer id are not checked: kafkajs writes zeroes
     * there.
     */
    private static void producer(ByteBuffer buffer, int at) {
        long producerId = BatchHeader.producerId(buffer, at);
        if (producerId == BatchHeader.NO_PRODUCER_ID) {
            if (BatchHeader.transactional(buffer, at)) {
                throw error(ErrorCode.INVALID_RECORD, "a transactional batch has no producer id");
            }
            return;
        }
        short epoch = BatchHeader.producerEpoch(buffer, at);
        int sequence = BatchHeader.baseSequence(buffer, at);
        if (producerId < 0 || epoch < 0 || sequence < 0) {
            throw error(
                    ErrorCode.INVALID_RECORD,
                    "producer id "
                            + producerId
                            + ", epoch "
                            + epoch
                            + " and base sequence "
                            + sequence
                            + " are inconsistent: all must be -1, or none may be negative");
        }
    }

    private static MlogException error(ErrorCode code, String message) {
        return new MlogException(code, message);
    }
}

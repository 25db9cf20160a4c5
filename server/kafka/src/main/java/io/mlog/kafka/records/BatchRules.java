package io.mlog.kafka.records;

import io.mlog.kafka.api.Refusal;
import io.mlog.model.ErrorCode;
import io.mlog.model.Plural;
import io.mlog.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Validates the batches of a Produce request against the rules of the Kafka protocol, as opposed to
 * those of the log. It checks only fixed header fields of the first batch. The partition checks
 * sizes, checksums and the number of batches when it appends.
 */
final class BatchRules {
    private static final int ZSTD = 4;
    private static final int FIRST_WITH_ZSTD = 7;

    private BatchRules() {}

    /** Returns the error for the first rule that the batch violates, if any. */
    static Optional<Refusal> validate(PartitionProduceData partition, short version) {
        if (!(partition.records() instanceof MemoryRecords records) || records.sizeInBytes() == 0) {
            return reject(ErrorCode.INVALID_RECORD, "there is no record batch; send exactly one");
        }
        ByteBuffer batch = records.buffer();
        if (batch.remaining() < BatchHeader.SIZE) {
            return reject(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the record batch has "
                            + Plural.of(batch.remaining(), "byte")
                            + ", less than the header size of "
                            + BatchHeader.SIZE);
        }
        int at = batch.position();
        if (BatchHeader.magic(batch, at) != BatchHeader.MAGIC) {
            return reject(
                    ErrorCode.INVALID_RECORD,
                    "message format "
                            + BatchHeader.magic(batch, at)
                            + " is not supported; Produce version 3 and later use format 2");
        }
        if (BatchHeader.control(batch, at)) {
            return reject(ErrorCode.INVALID_RECORD, "clients may not write control batches");
        }
        if (BatchHeader.codecId(batch, at) == ZSTD && version < FIRST_WITH_ZSTD) {
            return reject(
                    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                    "zstd needs Produce version "
                            + FIRST_WITH_ZSTD
                            + " or later, but the request has version "
                            + version);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> reject(ErrorCode code, String message) {
        return Optional.of(new Refusal(code, message));
    }
}

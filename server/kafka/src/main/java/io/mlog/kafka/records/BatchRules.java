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
 * The rules of the Kafka protocol, not of the log, for batches in a Produce request. Checks fixed
 * header fields of the first batch only; sizes, checksums and the number of batches are checked by
 * the partition that appends.
 */
final class BatchRules {
    private static final int ZSTD = 4;
    private static final int FIRST_WITH_ZSTD = 7;

    private BatchRules() {}

    /** The broken rule, if there is one. */
    static Optional<Refusal> broken(PartitionProduceData partition, short version) {
        if (!(partition.records() instanceof MemoryRecords records) || records.sizeInBytes() == 0) {
            return refuse(ErrorCode.INVALID_RECORD, "there is no record batch; send exactly one");
        }
        ByteBuffer batch = records.buffer();
        if (batch.remaining() < BatchHeader.SIZE) {
            return refuse(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the record batch has "
                            + Plural.of(batch.remaining(), "byte")
                            + ", less than the header size of "
                            + BatchHeader.SIZE);
        }
        int at = batch.position();
        if (BatchHeader.magic(batch, at) != BatchHeader.MAGIC) {
            return refuse(
                    ErrorCode.INVALID_RECORD,
                    "message format "
                            + BatchHeader.magic(batch, at)
                            + " is not supported; Produce version 3 and later use format 2");
        }
        if (BatchHeader.control(batch, at)) {
            return refuse(ErrorCode.INVALID_RECORD, "clients may not write control batches");
        }
        if (BatchHeader.codecId(batch, at) == ZSTD && version < FIRST_WITH_ZSTD) {
            return refuse(
                    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                    "zstd needs Produce version "
                            + FIRST_WITH_ZSTD
                            + " or later, but the request has version "
                            + version);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> refuse(ErrorCode code, String message) {
        return Optional.of(new Refusal(code, message));
    }
}

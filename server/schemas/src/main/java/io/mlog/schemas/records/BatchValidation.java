package io.mlog.schemas.records;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.ParsedSchema;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.DecodedRecord;
import io.mlog.records.BadRecords;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.Room;
import io.mlog.services.records.ValueValidation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the values of one partition's produced batches. Tombstones pass. A check that is left for
 * later can be continued, and holds no decompressed records meanwhile. One thread at a time.
 */
final class BatchValidation {
    /** A network thread checks no more than an ordinary batch. */
    private static final long QUICK_BYTES = 1 << 20;

    private static final int MAX_FULL_BYTES = 16 << 20;

    private static final int MAX_BAD = 1000;

    /** With this many bad records a batch is rejected, instead of keeping them while it waits. */
    private static final int MAX_BAD_WHILE_WAITING = 100;

    private static final int RECORDS_PER_CLOCK_READING = 16;

    private final Function<SchemaId, @Nullable Accepted> schemas;
    private final boolean full;
    private final boolean quick;
    private final List<BadRecords.BadRecord> bad = new ArrayList<>(0);
    private long checkedBytes;

    /** Where to continue: the size of the finished batches, and a record of the next one. */
    private int finishedBytes;

    private int nextIndex;
    private boolean advanced;
    private @Nullable SchemaId lastId;
    private @Nullable Accepted last;

    /**
     * A schema that a topic accepts.
     *
     * @param parsed null if only the ID is checked
     * @param costly whether even a small record can take milliseconds
     */
    record Accepted(@Nullable ParsedSchema parsed, boolean costly) {}

    /**
     * @param schemas returns null to leave the decision for later, and throws {@link
     *     InvalidValueException} for a schema that is not accepted
     * @param quick whether large or costly values are left for later
     */
    BatchValidation(Function<SchemaId, @Nullable Accepted> schemas, boolean full, boolean quick) {
        this.schemas = schemas;
        this.full = full;
        this.quick = quick;
    }

    long checkedBytes() {
        return checkedBytes;
    }

    /**
     * @param late whether the time is up, so that the records after the first are left for later
     */
    ValueValidation.Verdict check(ByteBuffer batches, BooleanSupplier late, Room room) {
        advanced = false;
        boolean complete = checkBatches(batches, () -> late.getAsBoolean() && advanced, room);
        lastId = null;
        last = null;
        if (!complete && (quick || bad.size() < MAX_BAD_WHILE_WAITING)) {
            return ValueValidation.Verdict.LATER;
        }
        if (bad.isEmpty()) {
            return ValueValidation.Verdict.VALID;
        }
        String message =
                "%s%s failed schema validation, so the batch is rejected; record %d: %s"
                        .formatted(
                                !complete || bad.size() == MAX_BAD ? "at least " : "",
                                Plural.of(bad.size(), "record"),
                                bad.getFirst().index(),
                                bad.getFirst().reason());
        return new ValueValidation.Verdict(
                true, Optional.of(new BadRecords(ErrorCode.INVALID_RECORD, message, bad)));
    }

    private boolean checkBatches(ByteBuffer batches, BooleanSupplier late, Room room) {
        while (finishedBytes < batches.remaining()) {
            int at = batches.position() + finishedBytes;
            if (!checkBatch(batches, at, late, room)) {
                return false;
            }
            finishedBytes += BatchHeader.sizeBytes(batches, at);
            nextIndex = 0;
        }
        return true;
    }

    private boolean checkBatch(ByteBuffer batches, int at, BooleanSupplier late, Room room) {
        boolean copies = BatchHeader.codecId(batches, at) != Codec.NONE.id();
        try (RecordReader records =
                RecordReader.open(batches, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, room)) {
            for (int index = 0; records.hasNext() && bad.size() < MAX_BAD; index++) {
                if (index == nextIndex
                        && index % RECORDS_PER_CLOCK_READING == RECORDS_PER_CLOCK_READING - 1
                        && late.getAsBoolean()) {
                    return false;
                }
                LogRecord record = records.next();
                ByteBuffer value = record.value();
                int bytes = value == null ? 0 : value.remaining();
                if (index == nextIndex) {
                    if (value != null && !check(index, value, header(record), late)) {
                        return false;
                    }
                    checkedBytes += full ? bytes : 0;
                    nextIndex++;
                    advanced = true;
                }
                if (copies) {
                    room.giveBack(bytes + (record.key() == null ? 0L : record.key().remaining()));
                }
            }
        }
        return true;
    }

    private static @Nullable ByteBuffer header(LogRecord record) {
        ByteBuffer found = null;
        for (int i = 0; i < record.headers().size(); i++) {
            if (record.headers().get(i).key().equals(DecodedRecord.VALUE_HEADER)) {
                found = record.headers().get(i).value();
            }
        }
        return found;
    }

    /** Returns whether the record was decided. */
    private boolean check(
            int index, ByteBuffer value, @Nullable ByteBuffer header, BooleanSupplier late) {
        long bytes = full ? checkedBytes + value.remaining() : 0;
        if (quick && bytes > QUICK_BYTES) {
            return false;
        }
        if (bytes > MAX_FULL_BYTES) {
            throw new MlogException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the batch has more than %d bytes of values, which is the limit with schema.validation=full: send smaller batches"
                            .formatted(MAX_FULL_BYTES));
        }
        ByteBuffer indexes = header == null ? value : header;
        try {
            Accepted schema = accepted(SchemaId.read(indexes, header != null), late);
            if (schema == null || (schema.costly && late.getAsBoolean())) {
                return false;
            }
            if (schema.parsed == null) {
                return true;
            }
            if (quick) {
                return schema.parsed.validateQuickly(indexes, value);
            }
            schema.parsed.validate(indexes, value);
            return true;
        } catch (InvalidValueException invalid) {
            bad.add(new BadRecords.BadRecord(index, invalid.getMessage()));
            return true;
        }
    }

    private @Nullable Accepted accepted(@Nullable SchemaId id, BooleanSupplier late) {
        if (id == null) {
            throw new InvalidValueException(
                    "",
                    "its value has no schema ID, which the topic requires (schema.validation): use a schema registry serializer, or produce JSON with a schema");
        }
        if (!id.equals(lastId)) {
            if (lastId != null && late.getAsBoolean()) {
                return null;
            }
            last = schemas.apply(id);
            lastId = id;
        }
        return last;
    }
}

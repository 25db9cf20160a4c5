package io.mlog.partitions.keys;

import static io.mlog.storage.runs.RunSearch.NONE;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordHeader;
import io.mlog.records.RecordReader;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by key or ID in a leader's log, up to the log end offset of its {@link #position}.
 * The records may be uncommitted, and this broker may have been replaced as the leader, so report a
 * result only after {@link KeyIndex#confirm}.
 *
 * <p>Owned by the thread that creates it. Its methods throw what {@link KeyIndex#reader} throws.
 */
public final class KeyReader {
    /** The heap of a record or a header beyond its bytes. */
    private static final int OVERHEAD_BYTES = 128;

    private final IndexedLog log;
    private final ReadPosition position;
    private final long startOffset;
    private final Hints hints;
    private final BatchScan scan;
    private final Room room;
    private long requiredOffset = NONE;
    private long copiedBytes;

    /**
     * The last record of a term that is not aborted.
     *
     * @param record a copy
     * @param open whether its transaction has not ended
     */
    public record Last(LogRecord record, boolean open) {}

    /** {@code startOffset} was read before the position's end offset. */
    KeyReader(
            IndexedLog log,
            ReadPosition position,
            long startOffset,
            Hints hints,
            BatchScan scan,
            Room room) {
        this.log = log;
        this.position = position;
        this.startOffset = startOffset;
        this.hints = hints;
        this.scan = scan;
        this.room = room;
    }

    public ReadPosition position() {
        return position;
    }

    /** The last record of the term at or after {@code fromOffset}. It may be a tombstone. */
    public Optional<Last> last(Term term, long fromOffset) {
        Last last = last(term, fromOffset, position.endOffset(), false);
        requireUnchanged(position.endOffset());
        return Optional.ofNullable(last).map(it -> new Last(copy(it.record), it.open));
    }

    /** As {@link #last(Term, long)}, but skips the records of open transactions. */
    Optional<LogRecord> latest(Term term) {
        Last last = last(term, 0, position.endOffset(), true);
        requireUnchanged(position.endOffset());
        return Optional.ofNullable(last).map(it -> copy(it.record));
    }

    /** The result is valid until the next read. */
    @Nullable Last last(Term term, long fromOffset, long endOffset, boolean skipOpen) {
        long sortKey = hints.sortKey(term);
        long from = Math.max(fromOffset, startOffset);
        for (long hint = hints.last(sortKey, from, endOffset); hint != NONE; ) {
            Batch batch = batchAt(hint);
            boolean open = batch.state() == Batch.State.UNDECIDED;
            if (batch.state() != Batch.State.HIDDEN && !(open && skipOpen)) {
                List<LogRecord> found = matches(batch, term, hint, hint + 1);
                if (found.isEmpty()) {
                    // Compaction has removed the record, or two terms have the same hash.
                    found = matches(batch, term, from, hint);
                }
                if (!found.isEmpty()) {
                    return new Last(found.getLast(), open);
                }
            }
            hint = hints.last(sortKey, from, Math.min(hint, batch.baseOffset()));
        }
        return null;
    }

    /**
     * Compaction and retention may remove a key's last record below {@code endOffset} after a later
     * one was appended. The key would then seem absent, although it never was.
     */
    void requireUnchanged(long endOffset) {
        if (log.startOffset() != startOffset || log.local().compactionReach() > endOffset) {
            throw scan.changed();
        }
    }

    /** The batch with this offset. It is undecided only if its transaction is open. */
    Batch batchAt(long offset) {
        return decided(scan.read(offset, 1).getFirst());
    }

    /** Another open transaction can keep the last stable offset below an ended transaction. */
    Batch decided(Batch batch) {
        if (batch.state() != Batch.State.UNDECIDED) {
            return batch;
        }
        long producerId = BatchHeader.producerId(batch.bytes(), batch.at());
        if (log.isInOpenTransaction(producerId, batch.baseOffset())) {
            return batch;
        }
        if (batch.endOffset() > log.highWatermark()) {
            // The transaction index covers only committed batches.
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the transaction at offset %d of %s has ended, but is not replicated yet; retry"
                            .formatted(batch.baseOffset(), log.local().topicPartition()));
        }
        require(log.local().logEndOffset() - 1); // The marker may be uncommitted.
        Batch.State state = scan.isAborted(batch) ? Batch.State.HIDDEN : Batch.State.VISIBLE;
        return new Batch(batch.bytes(), batch.at(), state);
    }

    /** The term's records in the batch, from {@code from} up to {@code end}, as views. */
    List<LogRecord> matches(Batch batch, Term term, long from, long end) {
        List<LogRecord> found = new ArrayList<>(1);
        try (RecordReader records = open(batch)) {
            records.skipTo(from);
            for (long next = from; next < end && records.hasNext(); ) {
                LogRecord record = records.next();
                if (record.offset() < end && term.matches(record)) {
                    found.add(record);
                }
                next = record.offset() + 1;
            }
        }
        return found;
    }

    RecordReader open(Batch batch) {
        return RecordReader.openVerified(batch.bytes(), batch.at(), Integer.MAX_VALUE, room);
    }

    /** Copies a record that is part of the result. */
    LogRecord copy(LogRecord record) {
        require(record.offset());
        copiedBytes += OVERHEAD_BYTES;
        List<RecordHeader> headers = new ArrayList<>(record.headers().size());
        for (RecordHeader header : record.headers()) {
            copiedBytes += OVERHEAD_BYTES + header.key().length();
            headers.add(new RecordHeader(header.key(), copy(header.value())));
        }
        return new LogRecord(
                record.offset(),
                record.timestampMs(),
                copy(record.key()),
                copy(record.value()),
                headers);
    }

    private @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return null;
        }
        room.take(bytes.remaining());
        copiedBytes += bytes.remaining();
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    /** The heap of all copies so far. */
    long copiedBytes() {
        return copiedBytes;
    }

    /** The number of retained entries with one of the reserved {@link SortKeys}. */
    long count(long sortKey) {
        return hints.count(sortKey, startOffset, position.endOffset());
    }

    /** Notes that the result is valid only when the record at this offset is committed. */
    void require(long offset) {
        requiredOffset = Math.max(requiredOffset, offset);
    }

    /** The highest offset on which the results so far depend; -1 if there is none. */
    long requiredOffset() {
        return requiredOffset;
    }

    IndexedLog log() {
        return log;
    }

    long startOffset() {
        return startOffset;
    }

    Hints hints() {
        return hints;
    }

    BatchScan scan() {
        return scan;
    }
}

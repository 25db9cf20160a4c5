package io.mlog.partitions.conditions;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.partitions.conditions.TermSearches.Stored;
import io.mlog.partitions.conditions.Verdict.Duplicate;
import io.mlog.partitions.conditions.Verdict.Rejection;
import io.mlog.partitions.keys.KeyIndex;
import io.mlog.partitions.keys.KeyReader;
import io.mlog.partitions.keys.Term;
import io.mlog.records.BadRecords.BadRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the IDs and conditions of one batch with the log. {@link #decide} searches without the
 * partition's lock, and {@link #isCurrent} tests under the lock whether its verdict is still valid.
 * A record's ID is checked before its condition, or a retry would conflict with its own first
 * attempt. One thread; the batch must not change while this is in use.
 */
public final class AppendCheck {
    /** The heap that a record needs here beyond its bytes: its views, searches and map entries. */
    private static final int RECORD_OVERHEAD_BYTES = 768;

    private static final long ANY_END = -1;

    private final List<CheckedRecord> records = new ArrayList<>();
    private final TermSearches ids = new TermSearches(Term::id);
    private final TermSearches keys = new TermSearches(Term::key);
    private final long windowMs;
    private final @Nullable MlogException obstacle;
    private final boolean strict;
    private @Nullable BadRecord malformed;
    private int conditions;

    /** The log end offset that the last verdict assumes, for a condition on the batch itself. */
    private long assumedEnd = ANY_END;

    /**
     * Reads the batch at the buffer's position, which has passed {@link RecordsCheck}.
     *
     * @param obstacle why no condition can be checked; null if they can
     * @param strict whether an ID that a different record has rejects the batch
     * @param room the memory of the records stays taken from it
     */
    public AppendCheck(
            ByteBuffer batch,
            KeySettings settings,
            @Nullable MlogException obstacle,
            boolean strict,
            Room room) {
        this.obstacle = obstacle;
        this.windowMs = settings.deduplicationWindowMs();
        this.strict = strict;
        try (RecordReader reader =
                RecordReader.open(
                        batch, batch.position(), RecordsCheck.MAX_DECOMPRESSED_BYTES, room)) {
            while (reader.hasNext()) {
                room.take(RECORD_OVERHEAD_BYTES);
                records.add(CheckedRecord.of(reader.next(), settings));
                conditions += records.getLast().isConditional() ? 1 : 0;
            }
        } catch (CheckedRecord.MalformedException e) {
            malformed = new BadRecord(records.size(), String.valueOf(e.getMessage()));
        }
    }

    /** The first record with invalid headers. If there is one, the batch has no verdict. */
    public @Nullable BadRecord malformed() {
        return malformed;
    }

    /**
     * Searches the log as far as the reader covers it. Throws what the reader throws.
     *
     * @param startOffset the log start offset
     * @param expiryMs the time by which IDs expire
     */
    public Verdict decide(KeyReader reader, long startOffset, long expiryMs) {
        assumedEnd = ANY_END;
        ids.nextRound();
        keys.nextRound();
        Round round = new Round(reader, startOffset, expiryMs - windowMs);
        for (int index = 0; index < records.size(); index++) {
            round.check(index, records.get(index));
        }
        return new Verdict(round.duplicates, round.rejection);
    }

    /**
     * Whether the last verdict is still valid. A rejection was true at the time of its search, so
     * further writes to its key do not matter, and a busy key cannot starve it. The IDs do matter:
     * the conflicting record may be another attempt of the same write. Needs the partition's lock.
     */
    public boolean isCurrent(Verdict verdict, KeyIndex index, long startOffset, long endOffset) {
        return ids.areCurrent(index, startOffset)
                && (verdict.rejection() != null
                        || (keys.areCurrent(index, startOffset)
                                && (assumedEnd == ANY_END || assumedEnd == endOffset)));
    }

    /** The number of conditions that are met if a verdict accepts the batch. */
    public int conditionsMet(Verdict verdict) {
        int met = conditions;
        for (Duplicate each : verdict.duplicates()) {
            met -= records.get(each.index()).isConditional() ? 1 : 0;
        }
        return met;
    }

    /** One pass over the records, in which each sees the effect of those before it. */
    private final class Round {
        private final KeyReader reader;
        private final long startOffset;
        private final long expiredMs;
        private final List<Duplicate> duplicates = new ArrayList<>();

        /** The batch's first record with an ID, as a duplicate of the record that is stored. */
        private final Map<ByteBuffer, Duplicate> firstById = new TreeMap<>();

        /** The number of the last record with a key, of those that are not dropped. */
        private final Map<ByteBuffer, Integer> lastByKey = new TreeMap<>();

        private @Nullable Rejection rejection;

        Round(KeyReader reader, long startOffset, long expiredMs) {
            this.reader = reader;
            this.startOffset = startOffset;
            this.expiredMs = expiredMs;
        }

        void check(int index, CheckedRecord record) {
            ByteBuffer key = record.key();
            ByteBuffer id = record.id();
            if (key == null) {
                return;
            }
            if (id != null && isDuplicate(index, record, id)) {
                return;
            }
            if (record.isConditional() && rejection == null) {
                rejection = conflict(index, record, key);
            }
            if (conditions > 0) {
                lastByKey.put(key, index);
            }
        }

        private boolean isDuplicate(int index, CheckedRecord record, ByteBuffer id) {
            Duplicate first = firstById.get(id);
            if (first != null) {
                CheckedRecord earlier = records.get(first.index());
                drop(
                        new Duplicate(index, first.offset(), first.timestampMs(), first.inBatch()),
                        record.hasContent(earlier.key(), earlier.value()));
                return true;
            }
            Stored stored = ids.find(reader, id, record, startOffset);
            if (stored == null || stored.timestampMs() <= expiredMs) {
                firstById.put(id, new Duplicate(index, index, -1, true));
                return false;
            }
            if (stored.open() && rejection == null) {
                rejection = inOpenTransaction(index, "ID", stored);
            }
            Duplicate duplicate =
                    new Duplicate(index, stored.offset(), stored.timestampMs(), false);
            firstById.put(id, duplicate);
            drop(duplicate, stored.sameContent());
            return true;
        }

        private void drop(Duplicate duplicate, boolean sameContent) {
            duplicates.add(duplicate);
            if (strict && !sameContent && rejection == null) {
                rejection = reused(duplicate);
            }
        }

        private @Nullable Rejection conflict(int index, CheckedRecord record, ByteBuffer key) {
            if (obstacle != null) {
                return new Rejection(
                        obstacle.code(), index, obstacle.reason(), OptionalLong.empty(), -1);
            }
            Stored stored = keys.find(reader, key, record, startOffset);
            if (stored != null && stored.open()) {
                return inOpenTransaction(index, "key", stored);
            }
            long current =
                    stored == null || stored.tombstone() ? CheckedRecord.ABSENT : stored.offset();
            Integer earlier = lastByKey.get(key);
            if (record.ifOffset() == (earlier == null ? current : stateAfter(earlier))) {
                return null;
            }
            String state =
                    earlier != null
                            ? "record %d of the same batch has the same key".formatted(earlier)
                            : current == CheckedRecord.ABSENT
                                    ? "its key is absent"
                                    : "the last record of its key has offset " + current;
            return new Rejection(
                    ErrorCode.CONDITION_FAILED,
                    index,
                    "its condition %s=%s failed, because %s"
                            .formatted(
                                    AppendHeaders.IF_OFFSET,
                                    record.ifOffset() == CheckedRecord.ABSENT
                                            ? AppendHeaders.ABSENT
                                            : record.ifOffset(),
                                    state),
                    current == CheckedRecord.ABSENT
                            ? OptionalLong.empty()
                            : OptionalLong.of(current),
                    stored == null ? -1 : stored.offset());
        }

        /** The condition that is met after the batch's record with this number. */
        private long stateAfter(int index) {
            if (records.get(index).value() == null) {
                return CheckedRecord.ABSENT;
            }
            assumedEnd = reader.position().endOffset();
            return assumedEnd + index;
        }
    }

    private static Rejection reused(Duplicate duplicate) {
        return new Rejection(
                ErrorCode.ID_REUSED,
                duplicate.index(),
                (duplicate.inBatch() ? "record %d of the same batch" : "the record at offset %d")
                                .formatted(duplicate.offset())
                        + " has the same ID, but another key or value; give each record its own ID",
                duplicate.inBatch() ? OptionalLong.empty() : OptionalLong.of(duplicate.offset()),
                duplicate.inBatch() ? -1 : duplicate.offset());
    }

    private static Rejection inOpenTransaction(int index, String term, Stored stored) {
        return new Rejection(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                index,
                "the last record of its %s, at offset %d, is in an open transaction; retry"
                        .formatted(term, stored.offset()),
                OptionalLong.empty(),
                -1);
    }
}

package io.mlog.partitions.conditions;

import io.mlog.partitions.keys.KeyIndex;
import io.mlog.partitions.keys.KeyReader;
import io.mlog.partitions.keys.ReadPosition;
import io.mlog.partitions.keys.Term;
import io.mlog.records.LogRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The last stored record for each key, or for each ID, of one batch. A repeated search reads only
 * what was appended since, so that a large batch catches up with a busy log. One thread.
 */
final class TermSearches {
    /** A tree, because a client chooses the bytes, and could make their hash codes collide. */
    private final Map<ByteBuffer, Search> searches = new TreeMap<>();

    private final Function<ByteBuffer, Term> terms;
    private int round;

    /**
     * What the check needs of a stored record.
     *
     * @param sameContent whether it equals the first record of the batch that searched for it
     * @param open whether its transaction is open
     */
    record Stored(
            long offset, long timestampMs, boolean tombstone, boolean sameContent, boolean open) {}

    private record Search(int round, Term term, ReadPosition position, @Nullable Stored result) {}

    TermSearches(Function<ByteBuffer, Term> terms) {
        this.terms = terms;
    }

    /** Begins a round, in which all searches use one reader. */
    void nextRound() {
        round++;
    }

    /** Null if the log has no such record at or after {@code startOffset}. */
    @Nullable Stored find(
            KeyReader reader, ByteBuffer bytes, CheckedRecord wanted, long startOffset) {
        Search before = searches.get(bytes);
        if (before != null && before.round == round) {
            return before.result;
        }
        Term term = before == null ? terms.apply(bytes) : before.term;
        ReadPosition position = reader.position();
        Stored result = null;
        long fromOffset = startOffset;
        if (before != null && continues(before, position)) {
            result = before.result;
            fromOffset = Math.max(startOffset, before.position.endOffset());
        }
        KeyReader.Last last = reader.last(term, fromOffset).orElse(null);
        if (last != null) {
            LogRecord record = last.record();
            result =
                    new Stored(
                            record.offset(),
                            record.timestampMs(),
                            record.value() == null,
                            wanted.hasContent(record.key(), record.value()),
                            last.open());
        } else if (result != null && result.offset < startOffset) {
            result = null;
        }
        searches.put(bytes, new Search(round, term, position, result));
        return result;
    }

    /** An open transaction may have been aborted since, which exposes an earlier record. */
    private static boolean continues(Search before, ReadPosition now) {
        return before.position.leaderEpoch() == now.leaderEpoch()
                && before.position.generation() == now.generation()
                && (before.result == null || !before.result.open);
    }

    /**
     * Whether every search of the round would still have the same result. Needs the partition's
     * lock.
     */
    boolean areCurrent(KeyIndex index, long startOffset) {
        for (Search search : searches.values()) {
            if (search.round == round
                    && ((search.result != null && search.result.offset < startOffset)
                            || index.lastSince(search.position, search.term) != KeyIndex.NONE)) {
                return false;
            }
        }
        return true;
    }
}

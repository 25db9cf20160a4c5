package io.mlog.partitions.keys;

import static io.mlog.storage.runs.RunSearch.NONE;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads one page of a key's history or of the current values. The work of a page is bounded,
 * because it runs on a thread that fetches share. One use, one thread.
 */
final class PageReader {
    private static final int MAX_STEPS = 4096;
    private static final long MAX_READ_BYTES = 16 << 20;

    private final KeyReader reader;
    private final KeyRange range;
    private final List<LogRecord> records = new ArrayList<>();
    private int taken;
    private int steps;

    /** The offsets that remain to be read. */
    private long from;

    private long end;

    PageReader(KeyReader reader, KeyRange range) {
        this.reader = reader;
        this.range = range;
        this.from = Math.max(range.fromOffset(), reader.startOffset());
        this.end = Math.min(range.endOffset(), reader.position().endOffset());
    }

    KeyPage history(Term term, boolean newestFirst) {
        long sortKey = reader.hints().sortKey(term);
        long initialBytes = reader.scan().readBytes();
        while (hasWork() && reader.scan().readBytes() - initialBytes < MAX_READ_BYTES) {
            try {
                if (newestFirst) {
                    stepBack(term, reader.hints().last(sortKey, from, end));
                } else {
                    stepForward(term, reader.hints().first(sortKey, from, end));
                }
            } catch (MlogException failure) {
                requireProgress(steps > 0, failure);
                break;
            }
            steps++;
        }
        return new KeyPage(records, from, end);
    }

    private void stepForward(Term term, long hint) {
        if (hint == NONE) {
            from = end;
            return;
        }
        Batch batch = reader.batchAt(hint);
        if (batch.state() != Batch.State.HIDDEN) {
            for (LogRecord record : reader.matches(batch, term, hint, end)) {
                if (batch.state() == Batch.State.UNDECIDED) {
                    end = record.offset(); // A reader that continues later must not miss it.
                    break;
                }
                records.add(take(record));
                if (isFull()) {
                    from = record.offset() + 1;
                    return;
                }
            }
        }
        from = Math.min(end, batch.endOffset());
    }

    private void stepBack(Term term, long hint) {
        if (hint == NONE) {
            end = from;
            return;
        }
        Batch batch = reader.batchAt(hint);
        if (batch.state() == Batch.State.VISIBLE) {
            for (LogRecord record : reader.matches(batch, term, from, hint + 1).reversed()) {
                records.add(take(record));
                if (isFull()) {
                    end = record.offset();
                    return;
                }
            }
        }
        end = Math.clamp(batch.baseOffset(), from, hint);
    }

    /** Scans the log, and keeps each record for whose key the index has no later one. */
    KeyPage current() {
        // A record below the end may have been compacted away in favor of one after it.
        long compacted = reader.log().local().compactionReach();
        end = Math.max(end, Math.min(compacted, reader.position().endOffset()));
        long first = from;
        Map<ByteBuffer, LogRecord> candidates = new LinkedHashMap<>();
        try {
            while (hasWork()) {
                reader.scan().read(from, BatchScan.READ_BYTES).forEach(it -> add(it, candidates));
            }
        } catch (MlogException failure) {
            requireProgress(from > first, failure);
        }
        keepLast(candidates, first);
        reader.require(end - 1);
        reader.requireUnchanged(end);
        return new KeyPage(records, from, end);
    }

    private void add(Batch batch, Map<ByteBuffer, LogRecord> candidates) {
        if (!hasWork()) {
            return;
        }
        if (reader.decided(batch).state() == Batch.State.VISIBLE) {
            try (RecordReader inBatch = reader.open(batch)) {
                inBatch.skipTo(from);
                while (inBatch.hasNext()) {
                    if (!hasWork()) {
                        return;
                    }
                    LogRecord record = inBatch.next();
                    if (record.key() != null && record.offset() < end) {
                        candidates.remove(record.key());
                        LogRecord copy = take(record);
                        if (copy.value() != null) {
                            candidates.put(Objects.requireNonNull(copy.key()), copy);
                        }
                    }
                    from = Math.min(end, record.offset() + 1);
                    steps++;
                }
            }
        }
        from = Math.min(end, batch.endOffset());
        steps++;
    }

    private void keepLast(Map<ByteBuffer, LogRecord> candidates, long first) {
        long scannedEnd = from;
        long initialBytes = reader.scan().readBytes();
        for (Map.Entry<ByteBuffer, LogRecord> candidate : candidates.entrySet()) {
            LogRecord record = candidate.getValue();
            from = record.offset();
            try {
                if (reader.scan().readBytes() - initialBytes >= MAX_READ_BYTES) {
                    return;
                }
                if (reader.last(Term.key(candidate.getKey()), scannedEnd, end, true) == null) {
                    records.add(record);
                }
            } catch (MlogException failure) {
                requireProgress(from > first, failure);
                return;
            }
        }
        from = scannedEnd;
    }

    /** A page that needs a download ends early, so that its work so far is not repeated. */
    private static void requireProgress(boolean progress, MlogException failure) {
        if (!progress || failure.code() != ErrorCode.OFFSET_NOT_AVAILABLE) {
            throw failure;
        }
    }

    private boolean hasWork() {
        return from < end && !isFull() && steps < MAX_STEPS;
    }

    private boolean isFull() {
        return taken >= range.maxRecords() || reader.copiedBytes() >= range.maxBytes();
    }

    private LogRecord take(LogRecord record) {
        taken++;
        return reader.copy(record);
    }
}

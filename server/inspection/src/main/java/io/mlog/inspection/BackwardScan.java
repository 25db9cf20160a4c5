package io.mlog.inspection;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.Search;
import io.mlog.records.LogRecord;
import io.mlog.services.Isolation;
import io.mlog.services.PartitionStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Searches a span of one partition from its end. A log can only be read forwards, so it goes back
 * window by window, and adapts their width to the size of the records. Every match at or above
 * {@code to} has been taken, and none below. One thread; blocks.
 */
final class BackwardScan implements Scan {
    private static final int GOOD_WINDOW_BYTES = 256 << 10;
    private static final int MAX_WINDOW_BYTES = 8 << 20;

    private static final int FIRST_WIDTH = 16;
    private static final int FIRST_PIECE_BYTES = 16 << 10;

    private final LedLogs logs;
    private final RecordTest test;
    private final TopicPartition partition;

    /** All matches from {@link #searchedFrom} up to {@link #to}, by offset. */
    private final Deque<Search.Match> matches = new ArrayDeque<>();

    private long from;
    private long to;
    private long searchedFrom;
    private long width = FIRST_WIDTH;
    private OptionalLong atMs;
    private Optional<Refusal> error;

    BackwardScan(LedLogs logs, RecordTest test, Search.Span span, TopicPartition partition) {
        this.logs = logs;
        this.test = test;
        this.partition = partition;
        this.from = span.from();
        this.to = span.to();
        this.atMs = span.atMs();
        this.error = span.error();
    }

    @Override
    public boolean goesOn() {
        return from < to && error.isEmpty();
    }

    @Override
    public OptionalLong atMs() {
        return atMs;
    }

    @Override
    public boolean hasMatch() {
        return !matches.isEmpty();
    }

    @Override
    public Search.Match take() {
        Search.Match match = matches.removeLast();
        moveToNextMatch();
        return match;
    }

    @Override
    public void forget() {
        matches.clear();
    }

    @Override
    public Search.Span rest() {
        return new Search.Span(partition.partition(), from, to, atMs, error);
    }

    @Override
    public long advance(BatchWalker walker, SearchPace pace) {
        while (goesOn()) {
            Window window = new Window(pace);
            try {
                walker.read(
                        partition,
                        window.start,
                        Isolation.READ_COMMITTED,
                        width <= FIRST_WIDTH ? FIRST_PIECE_BYTES : GOOD_WINDOW_BYTES,
                        window);
                if (!window.tooWide) {
                    accept(window);
                    return window.matchBytes;
                }
                narrow();
            } catch (MlogException e) {
                recover(e);
            }
        }
        return 0;
    }

    private void narrow() {
        matches.clear();
        width = Math.max(1, width / 4);
    }

    /** Retention may have passed the window; and what lies behind damage is still to be found. */
    private void recover(MlogException failure) {
        matches.clear();
        long start = logs.status(partition).map(PartitionStatus::logStartOffset).orElse(from);
        if (start > from) {
            from = Math.min(start, to);
        } else if (width > 1
                && (failure.code() == ErrorCode.CORRUPT_MESSAGE
                        || failure.code() == ErrorCode.MESSAGE_TOO_LARGE)) {
            narrow();
        } else {
            fail(failure);
        }
    }

    private void fail(MlogException failure) {
        error = Optional.of(new Refusal(failure.code(), failure.reason()));
    }

    private void accept(Window window) {
        if (window.work.bytes < GOOD_WINDOW_BYTES && width < to / 2) {
            width *= 2;
        } else if (window.work.bytes > 4 * GOOD_WINDOW_BYTES) {
            width = Math.max(1, width / 2);
        }
        searchedFrom = window.start;
        if (window.firstMs.isPresent()) {
            atMs = window.firstMs;
        }
        moveToNextMatch();
    }

    private void moveToNextMatch() {
        if (matches.isEmpty()) {
            to = searchedFrom;
        } else {
            FetchedRecord next = matches.getLast().record();
            to = next.offset() + 1;
            atMs = OptionalLong.of(next.timestampMs());
        }
    }

    /**
     * Gathers the matches below {@code to}. It grows to the start of its first batch, and shrinks
     * when it has too many.
     */
    private final class Window implements BatchWalker.Visitor {
        final RecordTest.Work work;
        long start = Math.max(from, to - width);
        OptionalLong firstMs = OptionalLong.empty();
        long matchBytes;
        boolean tooWide;

        Window(SearchPace pace) {
            this.work = new RecordTest.Work(pace);
        }

        @Override
        public boolean visit(
                long baseOffset, long endOffset, int sizeBytes, Iterator<LogRecord> records) {
            start = Math.max(from, Math.min(start, baseOffset));
            long openedBytes = 0;
            while (records.hasNext()) {
                FetchedRecord record = FetchedRecords.fetched(records.next());
                if (record.offset() >= to) {
                    break;
                }
                long recordBytes = FetchedRecords.sizeBytes(record);
                openedBytes += recordBytes;
                if (record.offset() >= start) {
                    test(record);
                }
                work.pace.passed(recordBytes + RecordTest.OBJECT_BYTES);
            }
            work.pace.passed(sizeBytes);
            work.bytes += Math.max(sizeBytes, openedBytes);
            tooWide = endOffset < to && work.bytes > MAX_WINDOW_BYTES;
            return endOffset < to && !tooWide;
        }

        private void test(FetchedRecord record) {
            if (firstMs.isEmpty()) {
                firstMs = OptionalLong.of(record.timestampMs());
            }
            Search.Match match = test.apply(partition.partition(), record, work);
            if (match == null) {
                return;
            }
            matches.addLast(match);
            matchBytes += RecordTest.weight(matches.getLast());
            while (matches.size() > test.maxCount()
                    || (matchBytes > RecordTest.MAX_MATCH_BYTES && matches.size() > 1)) {
                Search.Match oldest = matches.removeFirst();
                matchBytes -= RecordTest.weight(oldest);
                start = oldest.record().offset() + 1;
            }
        }
    }
}

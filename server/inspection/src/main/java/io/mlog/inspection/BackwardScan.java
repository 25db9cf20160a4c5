package io.mlog.inspection;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Search;
import io.mlog.records.LogRecord;
import io.mlog.services.records.CommittedReader;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionStatus;
import java.util.Iterator;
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

    /** Has all matches from {@link #searchedFrom} up to {@code to}. */
    private final ScanState state;

    private long searchedFrom;
    private long width = FIRST_WIDTH;

    /** False once the records have turned out to be slow to decode. */
    private boolean wholeBatches = true;

    BackwardScan(LedLogs logs, RecordTest test, Search.Span span, TopicPartition partition) {
        this.logs = logs;
        this.test = test;
        this.partition = partition;
        this.state = new ScanState(span);
    }

    @Override
    public ScanState state() {
        return state;
    }

    @Override
    public Search.Match take() {
        Search.Match match = state.matches.removeLast();
        moveToNextMatch();
        return match;
    }

    @Override
    public long advance(CommittedReader reader, SearchPace pace) {
        while (state.goesOn()) {
            Window window = new Window(pace);
            try {
                reader.read(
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
        state.matches.clear();
        width = Math.max(1, width / 4);
    }

    /** Retention may have passed the window; and what lies behind damage is still to be found. */
    private void recover(MlogException failure) {
        state.matches.clear();
        long start = logs.status(partition).map(PartitionStatus::logStartOffset).orElse(state.from);
        if (start > state.from) {
            state.from = Math.min(start, state.to);
        } else if (width > 1
                && (failure.code() == ErrorCode.CORRUPT_MESSAGE
                        || failure.code() == ErrorCode.MESSAGE_TOO_LARGE)) {
            narrow();
        } else {
            state.fail(failure);
        }
    }

    private void accept(Window window) {
        if (window.work.bytes < GOOD_WINDOW_BYTES && width < state.to / 2) {
            width *= 2;
        } else if (window.work.bytes > 4 * GOOD_WINDOW_BYTES) {
            width = Math.max(1, width / 2);
        }
        searchedFrom = window.start;
        if (window.firstMs.isPresent()) {
            state.atMs = window.firstMs;
        }
        moveToNextMatch();
    }

    private void moveToNextMatch() {
        if (state.matches.isEmpty()) {
            state.to = searchedFrom;
        } else {
            FetchedRecord next = state.matches.getLast().record();
            state.to = next.offset() + 1;
            state.atMs = OptionalLong.of(next.timestampMs());
        }
    }

    /**
     * Gathers the matches below {@code to}. It grows to the start of its first batch, and shrinks
     * when it has too many.
     */
    private final class Window implements CommittedReader.Visitor {
        final RecordTest.Work work;
        long start = Math.max(state.from, state.to - width);
        OptionalLong firstMs = OptionalLong.empty();
        long matchBytes;
        boolean tooWide;

        Window(SearchPace pace) {
            this.work = new RecordTest.Work(pace);
        }

        @Override
        public boolean visit(CommittedReader.Batch batch) {
            Iterator<LogRecord> records = batch.records();
            if (wholeBatches) {
                start = Math.max(state.from, Math.min(start, batch.baseOffset()));
            }
            long openedBytes = 0;
            while (records.hasNext()) {
                FetchedRecord record = FetchedRecords.fetched(records.next());
                if (record.offset() >= state.to) {
                    break;
                }
                long recordBytes = FetchedRecords.sizeBytes(record);
                openedBytes += recordBytes;
                if (record.offset() >= start) {
                    if (work.isTooSlow()) {
                        wholeBatches = false;
                        tooWide = true;
                        return false;
                    }
                    test(record);
                }
                work.pace.passed(recordBytes + RecordTest.OBJECT_BYTES);
            }
            work.pace.passed(batch.sizeBytes());
            work.bytes += Math.max(batch.sizeBytes(), openedBytes);
            tooWide = batch.endOffset() < state.to && work.bytes > MAX_WINDOW_BYTES;
            return batch.endOffset() < state.to && !tooWide;
        }

        private void test(FetchedRecord record) {
            if (firstMs.isEmpty()) {
                firstMs = OptionalLong.of(record.timestampMs());
            }
            Search.Match match = test.apply(partition.partition(), record, work);
            if (match == null) {
                return;
            }
            state.matches.addLast(match);
            matchBytes += RecordTest.weight(state.matches.getLast());
            while (state.matches.size() > test.maxCount()
                    || (matchBytes > RecordTest.MAX_MATCH_BYTES && state.matches.size() > 1)) {
                Search.Match oldest = state.matches.removeFirst();
                matchBytes -= RecordTest.weight(oldest);
                start = oldest.record().offset() + 1;
            }
        }
    }
}

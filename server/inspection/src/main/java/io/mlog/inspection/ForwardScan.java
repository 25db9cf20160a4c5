package io.mlog.inspection;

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
 * Searches a span of one partition from its start, window by window. Every match below {@code from}
 * has been taken, and none at or above it. One thread; blocks.
 */
final class ForwardScan implements Scan {
    private static final int FIRST_WINDOW_BYTES = 16 << 10;
    private static final int MAX_WINDOW_BYTES = 256 << 10;

    private final LedLogs logs;
    private final RecordTest test;
    private final TopicPartition partition;

    /** Has all matches from {@code from} up to {@link #searchedTo}. */
    private final ScanState state;

    private long searchedTo;
    private OptionalLong searchedMs;
    private int windowBytes = FIRST_WINDOW_BYTES;

    ForwardScan(LedLogs logs, RecordTest test, Search.Span span, TopicPartition partition) {
        this.logs = logs;
        this.test = test;
        this.partition = partition;
        this.state = new ScanState(span);
        this.searchedMs = span.atMs();
    }

    @Override
    public ScanState state() {
        return state;
    }

    @Override
    public Search.Match take() {
        Search.Match match = state.matches.removeFirst();
        moveToNextMatch();
        return match;
    }

    @Override
    public long advance(CommittedReader reader, SearchPace pace) {
        Window window = new Window(pace);
        searchedTo = state.from;
        try {
            reader.read(partition, state.from, Isolation.READ_COMMITTED, windowBytes, window);
            if (searchedTo == state.from) {
                searchedTo = state.to; // The log has no batch at these offsets.
            }
        } catch (MlogException e) {
            // What precedes a failure is still returned. The next window then fails at its start.
            if (searchedTo == state.from) {
                recover(e);
            }
        }
        windowBytes = Math.min(MAX_WINDOW_BYTES, 2 * windowBytes);
        moveToNextMatch();
        return window.matchBytes;
    }

    /** Retention may have passed the start of the span. */
    private void recover(MlogException failure) {
        long start = logs.status(partition).map(PartitionStatus::logStartOffset).orElse(state.from);
        if (start > state.from && !test.isFetch()) {
            searchedTo = start;
        } else {
            state.fail(failure);
        }
    }

    private void moveToNextMatch() {
        if (state.matches.isEmpty()) {
            state.from = Math.min(searchedTo, state.to);
            state.atMs = searchedMs;
        } else {
            FetchedRecord next = state.matches.getFirst().record();
            state.from = next.offset();
            state.atMs = OptionalLong.of(next.timestampMs());
        }
    }

    /** Gathers matches until it has enough, or has read {@link #windowBytes}. */
    private final class Window implements CommittedReader.Visitor {
        private final RecordTest.Work work;
        long matchBytes;

        Window(SearchPace pace) {
            this.work = new RecordTest.Work(pace);
        }

        @Override
        public boolean visit(CommittedReader.Batch batch) {
            Iterator<LogRecord> records = batch.records();
            work.pace.passed(batch.sizeBytes());
            work.batchMemory = batch.memory();
            long openedBytes = 0;
            while (records.hasNext()) {
                FetchedRecord record = FetchedRecords.fetched(records.next());
                if (record.offset() >= state.to) {
                    break;
                }
                openedBytes += FetchedRecords.sizeBytes(record);
                work.pace.passed(FetchedRecords.sizeBytes(record) + RecordTest.OBJECT_BYTES);
                if (record.offset() >= state.from && !gather(record)) {
                    return false;
                }
            }
            searchedTo = Math.max(searchedTo, batch.endOffset());
            work.bytes += Math.max(batch.sizeBytes(), openedBytes);
            return batch.endOffset() < state.to && work.bytes < windowBytes;
        }

        /** Returns whether the window has room for more matches. */
        private boolean gather(FetchedRecord record) {
            Search.Match match = test.apply(partition.partition(), record, work);
            searchedTo = record.offset() + 1;
            searchedMs = OptionalLong.of(record.timestampMs());
            if (match != null) {
                state.matches.addLast(match);
                matchBytes += RecordTest.weight(match);
            }
            return state.matches.size() < test.maxCount()
                    && matchBytes < test.maxBytes()
                    && !work.isTooSlow();
        }
    }
}

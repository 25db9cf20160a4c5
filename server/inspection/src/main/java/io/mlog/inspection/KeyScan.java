package io.mlog.inspection;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Search;
import io.mlog.records.LogRecord;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.records.CommittedReader;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Searches a span of one partition for a key, through the key index. If the index cannot give the
 * complete result, a scan of the log takes over the rest of the span. One thread; blocks.
 */
final class KeyScan implements Scan {
    private final LedLogs logs;
    private final RecordTest test;
    private final TopicPartition partition;
    private final KeyPages pages;
    private final Function<Search.Span, Scan> logScans;

    /** Has all matches up to {@link #searchedTo}, in the order of the search. */
    private final ScanState state;

    /** The span's new {@code from} or {@code to}, once the matches are taken. */
    private long searchedTo;

    private @Nullable Scan logScan;

    KeyScan(
            LedLogs logs,
            RecordTest test,
            KeyPages pages,
            Search.Span span,
            Function<Search.Span, Scan> logScans) {
        this.logs = logs;
        this.test = test;
        this.partition = new TopicPartition(pages.request().topic(), span.partition());
        this.pages = pages;
        this.logScans = logScans;
        this.state = new ScanState(span);
    }

    @Override
    public ScanState state() {
        return logScan == null ? state : logScan.state();
    }

    @Override
    public Search.Match take() {
        if (logScan != null) {
            return logScan.take();
        }
        Search.Match match = state.matches.removeFirst();
        moveToNextMatch();
        return match;
    }

    @Override
    public long advance(CommittedReader reader, SearchPace pace) {
        if (logScan == null) {
            KeyPage page = nextPage();
            if (page != null) {
                return gather(page, new RecordTest.Work(pace));
            }
            logScan = logScans.apply(state.rest());
        }
        return logScan.advance(reader, pace);
    }

    /** Null if the log must be scanned. */
    private @Nullable KeyPage nextPage() {
        KeyPage page =
                pages.read(
                        partition,
                        new KeyRange(state.from, state.to, test.maxCount(), test.maxBytes()));
        // A filtered fetch must report deleted offsets, which the index skips.
        boolean deleted =
                test.isFetch()
                        && logs.status(partition)
                                .filter(log -> log.logStartOffset() > state.from)
                                .isPresent();
        return deleted ? null : page;
    }

    private long gather(KeyPage page, RecordTest.Work work) {
        long matchBytes = 0;
        if (pages.request().oldestFirst()) {
            searchedTo = page.isLast() ? state.to : page.fromOffset();
        } else {
            searchedTo = page.isLast() ? state.from : page.endOffset();
        }
        for (LogRecord stored : page.records()) {
            FetchedRecord record = FetchedRecords.fetched(stored);
            if (matchBytes >= test.maxBytes() || work.isTooSlow()) {
                searchedTo = boundBefore(record);
                break;
            }
            Search.Match match = test.apply(partition.partition(), record, work);
            state.atMs = OptionalLong.of(record.timestampMs());
            if (match != null) {
                state.matches.addLast(match);
                matchBytes += RecordTest.weight(match);
            }
        }
        moveToNextMatch();
        return matchBytes;
    }

    private void moveToNextMatch() {
        long bound = searchedTo;
        if (!state.matches.isEmpty()) {
            FetchedRecord next = state.matches.getFirst().record();
            bound = boundBefore(next);
            state.atMs = OptionalLong.of(next.timestampMs());
        }
        if (pages.request().oldestFirst()) {
            state.from = bound;
        } else {
            state.to = bound;
        }
    }

    /** The bound of a span whose next record is this one. */
    private long boundBefore(FetchedRecord record) {
        return pages.request().oldestFirst() ? record.offset() : record.offset() + 1;
    }
}

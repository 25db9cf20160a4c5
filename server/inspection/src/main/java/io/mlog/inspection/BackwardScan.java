package io.mlog.inspection;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.Search;
import io.mlog.records.LogRecord;
import io.mlog.services.Isolation;
import io.mlog.services.OffsetWanted;
import io.mlog.services.PartitionStatus;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches a span of one partition from its end. A log can only be read forwards, so it goes back
 * window by window, and adapts their width to the size of the records. Every match at or above
 * {@code to} has been taken, and none below. One thread; blocks.
 */
final class BackwardScan {
    /** Of the matches of a window, and of an answer; one match is kept however large. */
    static final int MAX_MATCH_BYTES = 1 << 20;

    private static final int GOOD_WINDOW_BYTES = 256 << 10;
    private static final int MAX_WINDOW_BYTES = 8 << 20;
    private static final long MAX_DECODED_BYTES = 256 << 20;
    private static final int FIRST_WIDTH = 16;
    private static final int FIRST_PIECE_BYTES = 16 << 10;

    /** What the objects of a record or header weigh beside their bytes. */
    private static final int OBJECT_BYTES = 128;

    private final LedLogs logs;
    private final Search.Request request;
    private final Predicate<FetchedRecord> matcher;
    private final Function<FetchedRecord, DecodedRecord> decoding;
    private final TopicPartition partition;

    /** All matches from {@link #searchedFrom} up to {@link #to}, by offset. */
    private final Deque<Search.Match> matches = new ArrayDeque<>();

    private long from;
    private long to;
    private long searchedFrom;
    private long width = FIRST_WIDTH;
    private OptionalLong atMs;
    private Optional<Refusal> error = Optional.empty();

    BackwardScan(
            LedLogs logs,
            Search.Request request,
            Predicate<FetchedRecord> matcher,
            Function<FetchedRecord, DecodedRecord> decoding,
            Search.Span span,
            PartitionStatus log) {
        this.logs = logs;
        this.request = request;
        this.matcher = matcher;
        this.decoding = decoding;
        this.partition = log.partition();
        this.from = span.from();
        this.to = span.to();
        this.atMs = span.atMs();
        if (!log.online()) {
            error = Optional.of(new Refusal(ErrorCode.STORAGE_ERROR, log.problem()));
        } else if (to > log.lastStableOffset()) {
            endAtStableOffset();
        }
    }

    /** Asks as a reader does, since a new leader does not know its end at once. */
    private void endAtStableOffset() {
        try {
            to =
                    Math.max(
                            from,
                            Math.min(to, logs.find(partition, new OffsetWanted.Latest()).offset()));
        } catch (MlogException e) {
            fail(e);
        }
    }

    boolean goesOn() {
        return from < to && error.isEmpty();
    }

    long atMs() {
        return atMs.orElse(Long.MAX_VALUE);
    }

    boolean hasMatch() {
        return !matches.isEmpty();
    }

    Search.Match take() {
        Search.Match match = matches.removeLast();
        moveToNextMatch();
        return match;
    }

    void forget() {
        matches.clear();
    }

    Search.Span rest() {
        return new Search.Span(partition.partition(), from, to, atMs, error);
    }

    /** Searches the next window, and returns the weight of its matches. */
    long advance(BatchWalker walker, SearchPace pace) {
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
        if (window.readBytes < GOOD_WINDOW_BYTES && width < to / 2) {
            width *= 2;
        } else if (window.readBytes > 4 * GOOD_WINDOW_BYTES) {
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

    static long weight(Search.Match match) {
        return FetchedRecords.sizeBytes(match.record())
                + match.decoded().map(RecordConversion::sizeBytes).orElse(0L)
                + OBJECT_BYTES * (1L + match.record().headers().size());
    }

    /** A copy, which does not keep the bytes of its batch alive. */
    private Search.Match match(FetchedRecord record, DecodedRecord decoded) {
        List<RecordHeader> headers =
                request.cutBytes().isPresent()
                        ? List.of()
                        : record.headers().stream()
                                .map(each -> new RecordHeader(each.key(), copy(each.value())))
                                .toList();
        return new Search.Match(
                partition.partition(),
                new FetchedRecord(
                        record.offset(),
                        record.timestampMs(),
                        copy(record.key()),
                        copy(record.value()),
                        headers),
                FetchedRecords.length(record.key()),
                FetchedRecords.length(record.value()),
                Optional.of(decoded)
                        .filter(each -> !each.equals(DecodedRecord.NONE))
                        .map(each ->
                                RecordConversion.cut(
                                        each, request.cutBytes().orElse(Integer.MAX_VALUE))));
    }

    private @Nullable Bytes copy(@Nullable Bytes bytes) {
        if (bytes == null) {
            return null;
        }
        int length = Math.min(bytes.length(), request.cutBytes().orElse(Integer.MAX_VALUE));
        return Bytes.of(Arrays.copyOfRange(bytes.array(), bytes.offset(), bytes.offset() + length));
    }

    /**
     * Gathers the matches below {@code to}. It grows to the start of its first batch, and shrinks
     * when it has too many.
     */
    private final class Window implements BatchWalker.Visitor {
        private final SearchPace pace;
        long start = Math.max(from, to - width);
        OptionalLong firstMs = OptionalLong.empty();
        long readBytes;
        long matchBytes;
        boolean tooWide;

        Window(SearchPace pace) {
            this.pace = pace;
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
                pace.passed(recordBytes + OBJECT_BYTES);
            }
            pace.passed(sizeBytes);
            readBytes += Math.max(sizeBytes, openedBytes);
            tooWide = endOffset < to && readBytes > MAX_WINDOW_BYTES;
            return endOffset < to && !tooWide;
        }

        private void test(FetchedRecord record) {
            if (firstMs.isEmpty()) {
                firstMs = OptionalLong.of(record.timestampMs());
            }
            DecodedRecord decoded = decoding.apply(record);
            boolean plain = decoded.equals(DecodedRecord.NONE);
            if (!plain) {
                // A few stored bytes may decode to megabytes.
                long decodedBytes = RecordConversion.sizeBytes(decoded);
                readBytes += decodedBytes;
                if (readBytes > MAX_DECODED_BYTES) {
                    throw new MlogException(
                            ErrorCode.INVALID_REQUEST,
                            "the batch at offset %d decodes to too much JSON: search without decoding"
                                    .formatted(record.offset()));
                }
                pace.passed(decodedBytes);
            }
            if (!matcher.test(plain ? record : request.filter().compared(record, decoded))) {
                return;
            }
            matches.addLast(match(record, decoded));
            matchBytes += weight(matches.getLast());
            while (matches.size() > request.maxCount()
                    || (matchBytes > MAX_MATCH_BYTES && matches.size() > 1)) {
                Search.Match oldest = matches.removeFirst();
                matchBytes -= weight(oldest);
                start = oldest.record().offset() + 1;
            }
        }
    }
}

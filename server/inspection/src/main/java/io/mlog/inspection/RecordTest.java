package io.mlog.inspection;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordField;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.Search;
import io.mlog.records.Room;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compares records with the filter of a search, and copies those that match. One thread. */
final class RecordTest {
    /** Of the matches of a window, and of an answer; one match is kept however large. */
    static final int MAX_MATCH_BYTES = 1 << 20;

    /** What the objects of a record or header weigh beside their bytes. */
    static final int OBJECT_BYTES = 128;

    private static final long MAX_WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Search.Request request;
    private final Predicate<FetchedRecord> matcher;
    private final Function<FetchedRecord, DecodedRecord> decoding;
    private final List<RecordField> columns;

    /** Counts the bytes that one window of a scan has read or decoded. */
    static final class Work {
        final SearchPace pace;
        long bytes;
        Room batchMemory = Room.UNSHARED;
        private long spentNanos;

        Work(SearchPace pace) {
            this.pace = pace;
        }

        /**
         * Whether the window must end, even inside a batch. A record that fails to decode takes
         * time too.
         */
        boolean isTooSlow() {
            return spentNanos > MAX_WINDOW_NANOS;
        }
    }

    RecordTest(Search.Request request, Function<FetchedRecord, DecodedRecord> decoding) {
        this.request = request;
        this.matcher = request.filter().matcher();
        this.decoding = decoding;
        this.columns = request.columns().stream().map(RecordField::named).toList();
    }

    int maxCount() {
        return request.maxCount();
    }

    /** The weight of matches at which a window or a response ends. */
    int maxBytes() {
        return Math.min(MAX_MATCH_BYTES, request.fetchBytes().orElse(MAX_MATCH_BYTES));
    }

    /** Whether the search serves as a filtered fetch, which must not skip deleted offsets. */
    boolean isFetch() {
        return request.fetchBytes().isPresent();
    }

    /** Returns null if the record does not match. */
    Search.@Nullable Match apply(int partition, FetchedRecord record, Work work) {
        boolean mayBeSlow =
                request.extended()
                        || (request.filter().decode() && DecodedRecord.mayHaveSchema(record));
        if (!mayBeSlow) {
            return matcher.test(record) ? match(partition, record, DecodedRecord.NONE, work) : null;
        }
        long beganNanos = System.nanoTime();
        DecodedRecord decoded = request.filter().decoded(record, decoding);
        boolean plain = decoded.equals(DecodedRecord.NONE);
        Search.Match match =
                matcher.test(plain ? record : request.filter().compared(record, decoded))
                        ? match(partition, record, decoded, work)
                        : null;
        work.spentNanos += System.nanoTime() - beganNanos;
        if (!plain) {
            // A few stored bytes may decode to megabytes.
            long decodedBytes = RecordConversion.sizeBytes(decoded);
            work.bytes += decodedBytes;
            work.pace.passed(decodedBytes);
        }
        return match;
    }

    static long weight(Search.Match match) {
        return FetchedRecords.sizeBytes(match.record())
                + match.decoded().map(RecordConversion::sizeBytes).orElse(0L)
                + match.cells().stream().mapToLong(cell -> OBJECT_BYTES + 2L * cell.length()).sum()
                + OBJECT_BYTES * (1L + match.record().headers().size());
    }

    /** A copy, which does not keep the bytes of its batch alive. */
    private Search.Match match(
            int partition, FetchedRecord record, DecodedRecord decoded, Work work) {
        if (isFetch()) {
            // The batches of a fetch may decompress to much more than those of other searches.
            work.batchMemory.take(FetchedRecords.sizeBytes(record));
        }
        List<RecordHeader> headers =
                request.cutBytes().isPresent()
                        ? List.of()
                        : record.headers().stream()
                                .map(each -> new RecordHeader(each.key(), copy(each.value())))
                                .toList();
        return new Search.Match(
                partition,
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
                                        each, request.cutBytes().orElse(Integer.MAX_VALUE))),
                columns.isEmpty() ? List.of() : cells(decoded.applyTo(record)));
    }

    private List<String> cells(FetchedRecord record) {
        return columns.stream().map(column -> column.preview(record)).toList();
    }

    private @Nullable Bytes copy(@Nullable Bytes bytes) {
        if (bytes == null) {
            return null;
        }
        int length = Math.min(bytes.length(), request.cutBytes().orElse(Integer.MAX_VALUE));
        return Bytes.of(Arrays.copyOfRange(bytes.array(), bytes.offset(), bytes.offset() + length));
    }
}

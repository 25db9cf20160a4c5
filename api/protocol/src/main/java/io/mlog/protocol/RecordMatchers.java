package io.mlog.protocol;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Makes the test that a {@link RecordFilter} describes, the cheapest parts first. */
final class RecordMatchers {
    private RecordMatchers() {}

    static Predicate<FetchedRecord> of(RecordFilter filter) {
        long sinceMs = filter.sinceMs().orElse(Long.MIN_VALUE);
        long latestMs =
                filter.beforeMs().isPresent() ? filter.beforeMs().getAsLong() - 1 : Long.MAX_VALUE;
        return Stream.of(
                        filter.key().map(RecordMatchers::key),
                        filter.header().map(RecordMatchers::header),
                        filter.contains().map(RecordMatchers::contains),
                        filter.field().map(RecordMatchers::field),
                        filter.where().map(FilterParser::parse))
                .flatMap(Optional::stream)
                .reduce(
                        record ->
                                record.timestampMs() >= sinceMs && record.timestampMs() <= latestMs,
                        Predicate::and);
    }

    private static Predicate<FetchedRecord> key(Bytes key) {
        return record -> Objects.equals(key, record.key());
    }

    private static Predicate<FetchedRecord> header(String wanted) {
        String[] parts = wanted.split("=", 2);
        Bytes value = parts.length == 2 ? Bytes.utf8(parts[1]) : null;
        Predicate<RecordHeader> test =
                header ->
                        header.key().equals(parts[0])
                                && (value == null || Objects.equals(value, header.value()));
        return record -> anyHeader(record, test);
    }

    private static Predicate<FetchedRecord> contains(String wanted) {
        TextMatcher text = new TextMatcher(wanted);
        Predicate<RecordHeader> test = header -> text.isIn(header.value());
        return record ->
                text.isIn(record.key()) || text.isIn(record.value()) || anyHeader(record, test);
    }

    private static Predicate<FetchedRecord> field(String wanted) {
        String[] parts = wanted.split("=", 2);
        JsonPath path = new JsonPath(parts[0]);
        if (parts.length == 1) {
            return record -> path.anyValue(record.value(), parser -> true);
        }
        JsonPath.Test equal =
                parser ->
                        parser.currentToken().isScalarValue() && parser.getText().equals(parts[1]);
        return record -> path.anyElement(record.value(), equal);
    }

    private static boolean anyHeader(FetchedRecord record, Predicate<RecordHeader> test) {
        return !record.headers().isEmpty() && record.headers().stream().anyMatch(test);
    }
}

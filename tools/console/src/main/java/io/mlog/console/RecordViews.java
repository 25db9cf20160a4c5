package io.mlog.console;

import io.mlog.admin.SearchProgress;
import io.mlog.admin.Volume;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DataFormat;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.LookUpKey;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records: searched, followed, and one by one. */
final class RecordViews {
    private static final int BARS = 60;
    private static final int PAGE = 50;
    private static final int MAX_FOLLOWED = 200;
    private static final int MAX_MISSED = 10;
    private static final OptionalInt LISTED_BYTES = OptionalInt.of(300);

    /** Of the value of one record on a page; its download has all. */
    private static final int SHOWN_BYTES = 1 << 20;

    private RecordViews() {}

    record Header(String key, @Nullable Data value) {}

    record Shown(
            int partition,
            long offset,
            long timestampMs,
            @Nullable Data key,
            @Nullable Data value,
            List<Header> headers,
            Decoded decoded,
            List<String> cells) {
        static Shown of(Visit visit, Search.Match match) {
            return of(
                    visit,
                    match,
                    Decoded.of(match.decoded().orElse(DecodedRecord.NONE), Integer.MAX_VALUE));
        }

        static Shown of(Visit visit, Search.Match match, Decoded decoded) {
            FetchedRecord record = match.record();
            visit.memory()
                    .take(
                            Data.heapBytes(record.key())
                                    + Data.heapBytes(record.value())
                                    + record.headers().stream()
                                            .mapToLong(each -> Data.heapBytes(each.value()))
                                            .sum());
            return new Shown(
                    match.partition(),
                    record.offset(),
                    record.timestampMs(),
                    Data.of(record.key(), match.keyBytes()),
                    Data.of(record.value(), match.valueBytes()),
                    record.headers().stream()
                            .map(each -> new Header(each.key(), Data.of(each.value())))
                            .toList(),
                    decoded,
                    match.cells());
        }
    }

    /** One step of a search; {@code passed} and {@code left} count offsets. */
    record Step(
            List<Shown> records,
            long passed,
            long left,
            OptionalLong atMs,
            boolean late,
            List<String> missed,
            String cursor,
            List<String> columns) {}

    static Volume volume(Visit visit, Query query) {
        return visit.inspect().volume(query.text("topic"), BARS);
    }

    static Step search(Visit visit, Query query) {
        String cursor = query.request().text();
        SearchProgress before =
                cursor.isEmpty()
                        ? begin(visit, query)
                        : resume(query, Cursor.parse(cursor), Map.of());
        SearchProgress after =
                visit.inspect()
                        .searchOn(
                                before,
                                query.optionalInt("max").orElse(PAGE),
                                query.optional("whole").isPresent()
                                        ? OptionalInt.empty()
                                        : LISTED_BYTES,
                                columns(query));
        return step(visit, query, before, after, new Cursor(after.spans(), after.lateSpans()));
    }

    /**
     * The newest matches among what was committed since the last call, whose ends the cursor has.
     * What one step does not reach is passed over, so that a page keeps up with any producer.
     */
    static Step follow(Visit visit, Query query) {
        String cursor = query.request().text();
        Map<Integer, Search.Span> seen = new TreeMap<>();
        if (!cursor.isEmpty()) {
            Cursor.parse(cursor).spans().forEach(span -> seen.put(span.partition(), span));
        }
        SearchProgress all = begin(visit, query);
        List<Search.Span> fresh = new ArrayList<>();
        for (Search.Span span : all.spans()) {
            Search.Span earlier = seen.put(span.partition(), span);
            fresh.add(
                    earlier == null || earlier.to() > span.to()
                            ? span
                            : new Search.Span(
                                    span.partition(),
                                    earlier.to(),
                                    span.to(),
                                    OptionalLong.empty()));
        }
        SearchProgress before = resume(query, new Cursor(fresh, List.of()), all.missed());
        SearchProgress after =
                before.done()
                        ? before
                        : visit.inspect()
                                .searchOn(before, MAX_FOLLOWED, LISTED_BYTES, columns(query));
        Set<Integer> found =
                after.matches().stream().map(Search.Match::partition).collect(Collectors.toSet());
        for (Search.Span span : fresh) {
            if (after.missed().containsKey(span.partition()) && !found.contains(span.partition())) {
                // Its end stays where it was, so that the next call asks again.
                seen.put(
                        span.partition(),
                        new Search.Span(span.partition(), 0, span.from(), OptionalLong.empty()));
            }
        }
        return step(visit, query, before, after, new Cursor(List.copyOf(seen.values()), List.of()));
    }

    /** The record at an offset, or the next committed one. */
    static Shown one(Visit visit, Query query) {
        FetchedRecord record = fetch(visit, query);
        Bytes key = record.key();
        Bytes value = record.value();
        Bytes shown =
                value == null
                        ? null
                        : Bytes.of(
                                value.array(),
                                value.offset(),
                                Math.min(value.length(), SHOWN_BYTES));
        return Shown.of(
                visit,
                new Search.Match(
                        query.optionalInt("partition").orElse(0),
                        new FetchedRecord(
                                record.offset(),
                                record.timestampMs(),
                                key,
                                shown,
                                record.headers()),
                        key == null ? 0 : key.length(),
                        value == null ? 0 : value.length(),
                        Optional.empty(),
                        List.of()),
                Decoded.ask(visit, query.text("topic"), record, filter(query), SHOWN_BYTES));
    }

    /** Where the latest record of a key is; without an offset if the key has no value. */
    record Latest(boolean indexed, int partition, OptionalLong offset) {}

    static Latest latest(Visit visit, Query query) {
        Bytes key = filter(query).key().orElse(Bytes.EMPTY);
        var request =
                new LookUpKey.Request(
                        query.text("topic"),
                        query.optionalInt("partition"),
                        Optional.of(key),
                        Optional.empty());
        try {
            LookUpKey.Response found =
                    visit.admin().caller().await(visit.admin().records().lookUp(request));
            return new Latest(
                    true,
                    found.partition(),
                    found.records().stream()
                            .filter(record -> record.value() != null)
                            .mapToLong(FetchedRecord::offset)
                            .findFirst());
        } catch (MlogException e) {
            if (e.code() == ErrorCode.INVALID_CONFIG || e.code() == ErrorCode.UNSUPPORTED_VERSION) {
                return new Latest(false, 0, OptionalLong.empty());
            }
            throw e;
        }
    }

    static Bytes value(Visit visit, Query query) {
        FetchedRecord record = fetch(visit, query);
        if (record.offset() != query.number("offset")) {
            throw new MlogException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "there is no committed record at offset " + query.number("offset"));
        }
        return Objects.requireNonNullElse(record.value(), Bytes.EMPTY);
    }

    private static FetchedRecord fetch(Visit visit, Query query) {
        TopicPartition partition = query.partition();
        long offset = query.number("offset");
        return visit.admin()
                .fetch(partition, offset)
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.OFFSET_OUT_OF_RANGE,
                                "%s has no committed record at or after offset %d"
                                        .formatted(partition, offset)));
    }

    private static SearchProgress begin(Visit visit, Query query) {
        return visit.inspect()
                .search(query.text("topic"), query.optionalInt("partition"), filter(query))
                .from(query.optionalLong("offset"), query.flag("oldest"));
    }

    private static SearchProgress resume(Query query, Cursor cursor, Map<Integer, String> missed) {
        return new SearchProgress(
                query.text("topic"),
                filter(query),
                List.of(),
                cursor.spans(),
                cursor.lateSpans(),
                missed,
                query.flag("oldest"));
    }

    private static Step step(
            Visit visit, Query query, SearchProgress before, SearchProgress after, Cursor cursor) {
        Map<Integer, String> missed = new TreeMap<>(before.missed());
        missed.putAll(after.missed());
        List<String> told =
                missed.entrySet().stream()
                        .limit(MAX_MISSED)
                        .map(each -> "partition %d (%s)".formatted(each.getKey(), each.getValue()))
                        .collect(Collectors.toCollection(ArrayList::new));
        if (missed.size() > MAX_MISSED) {
            told.add("and " + Plural.of(missed.size() - MAX_MISSED, "more partition"));
        }
        return new Step(
                after.matches().stream().map(match -> Shown.of(visit, match)).toList(),
                before.left() - after.left(),
                after.left(),
                after.atMs(),
                after.spans().isEmpty(),
                told,
                cursor.text(),
                columns(query));
    }

    private static List<String> columns(Query query) {
        return Stream.of(query.optional("columns").orElse("").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static RecordFilter filter(Query query) {
        return new RecordFilter(
                query.optional("key")
                        .map(query.optional("hex").isPresent() ? RecordViews::hex : Bytes::utf8),
                query.optional("text"),
                query.optional("header"),
                query.optional("field"),
                query.optionalLong("since"),
                query.optionalLong("before"),
                query.optional("raw").isEmpty(),
                query.optional("where").filter(text -> !text.isBlank()),
                format(query, "keyFormat"),
                format(query, "valueFormat"));
    }

    private static DataFormat format(Query query, String name) {
        return query.flag(name) ? query.choice(name, DataFormat.values()) : DataFormat.AUTO;
    }

    private static Bytes hex(String key) {
        try {
            return Bytes.of(HexFormat.of().parseHex(key.replace(" ", "")));
        } catch (IllegalArgumentException e) {
            throw Query.refusal(
                    "invalid hexadecimal key '%s': expected pairs of the digits 0-9 and a-f"
                            .formatted(key));
        }
    }
}

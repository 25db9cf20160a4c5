package io.mlog.rest;

import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DataFormat;
import io.mlog.protocol.RecordFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The parameters of a request that reads a topic. */
record ReadOptions(
        String topic,
        OptionalInt partition,
        From from,
        Optional<String> group,
        Optional<Long> limit,
        Duration maxWait,
        RecordFilter filter) {
    static final int MAX_LIMIT = 10_000;
    static final Duration MAX_WAIT = Duration.ofSeconds(60);

    /** Where reading begins. */
    sealed interface From {
        record Start() implements From {}

        record End() implements From {}

        /** The last records of each partition. */
        record Last(int count) implements From {}

        record Offset(long offset) implements From {}

        record Time(long timestampMs) implements From {}

        record At(Cursor cursor) implements From {}
    }

    /**
     * A reconnecting EventSource repeats its URL, so its last event's ID overrides {@code from}.
     */
    static ReadOptions of(Query query, Optional<String> lastEventId, Instant now) {
        RecordFilter filter = filter(query, now);
        From from =
                lastEventId
                        .filter(id -> !id.isEmpty())
                        .<From>map(id ->
                                new From.At(
                                        Cursor.parse(id)
                                                .orElseThrow(() ->
                                                        Query.invalid(
                                                                "Last-Event-ID",
                                                                id,
                                                                "the ID of an event"))))
                        .or(() -> query.text("from").map(text -> from(text, now)))
                        .orElseGet(() ->
                                filter.sinceMs().isPresent()
                                        ? new From.Time(filter.sinceMs().getAsLong())
                                        : new From.Start());
        return new ReadOptions(
                query.variable("topic"),
                query.partition(),
                from,
                query.text("group"),
                query.number("limit", 1, MAX_LIMIT),
                query.word("wait").map(ReadOptions::maxWait).orElse(Duration.ZERO),
                filter);
    }

    private static From from(String text, Instant now) {
        if (text.equalsIgnoreCase("start")) {
            return new From.Start();
        }
        if (text.equalsIgnoreCase("end")) {
            return new From.End();
        }
        if (text.matches("-\\d+")) {
            return new From.Last((int) -Query.number("from", text, -MAX_LIMIT, -1));
        }
        if (text.matches("\\d+")) {
            return new From.Offset(Query.number("from", text, 0, Long.MAX_VALUE));
        }
        return Cursor.parse(text)
                .<From>map(From.At::new)
                .or(() -> Times.parse(text, now).map(From.Time::new))
                .orElseThrow(() ->
                        Query.invalid(
                                "from",
                                text,
                                "start, end, an offset, -N for the last N records, "
                                        + Times.FORMS
                                        + ", or a cursor from the Mlog-Next header"));
    }

    static Duration maxWait(String text) {
        return Times.duration(text, MAX_WAIT)
                .orElseThrow(() ->
                        Query.invalid(
                                "wait",
                                text,
                                "a duration of at most 60 seconds, such as 30s or 500ms"));
    }

    private static RecordFilter filter(Query query, Instant now) {
        query.rejectTogether("key", "key-hex");
        try {
            return new RecordFilter(
                    query.bytes("key").or(() -> query.text("key-hex").map(ReadOptions::hex)),
                    query.text("contains"),
                    query.text("header"),
                    query.text("field"),
                    time(query, "since", now),
                    time(query, "before", now),
                    query.flag("decode"),
                    query.text("where"),
                    DataFormat.AUTO,
                    DataFormat.AUTO);
        } catch (MlogException e) {
            throw Problem.of(e);
        }
    }

    static Bytes hex(String text) {
        try {
            return Bytes.of(HexFormat.of().parseHex(text));
        } catch (IllegalArgumentException e) {
            throw Query.invalid("key-hex", text, "pairs of hexadecimal digits, such as 00ff");
        }
    }

    private static OptionalLong time(Query query, String name, Instant now) {
        return query.text(name).stream()
                .mapToLong(text ->
                        Times.parse(text, now)
                                .orElseThrow(() -> Query.invalid(name, text, Times.FORMS)))
                .findFirst();
    }
}

package io.mlog.console;

import io.mlog.model.MlogException;
import io.mlog.protocol.Search;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is left of a search, as the text that the page hands back: the console keeps nothing. A span
 * is {@code PARTITION:FROM:TO:[MS]}; commas part spans, a semicolon the two lists.
 */
record Cursor(List<Search.Span> spans, List<Search.Span> lateSpans) {
    private static final Pattern SPAN = Pattern.compile("(\\d+):(\\d+):(\\d+):(-?\\d+)?");

    static Cursor parse(String text) {
        String[] lists = text.split(";", 3);
        if (lists.length != 2) {
            throw malformed();
        }
        return new Cursor(read(lists[0]), read(lists[1]));
    }

    String text() {
        return write(spans) + ";" + write(lateSpans);
    }

    private static List<Search.Span> read(String list) {
        return list.isEmpty()
                ? List.of()
                : Stream.of(list.split(",", Search.MAX_SPANS)).map(Cursor::span).toList();
    }

    private static Search.Span span(String text) {
        Matcher span = SPAN.matcher(text);
        if (!span.matches()) {
            throw malformed();
        }
        try {
            return new Search.Span(
                    Integer.parseInt(span.group(1)),
                    Long.parseLong(span.group(2)),
                    Long.parseLong(span.group(3)),
                    Stream.ofNullable(span.group(4)).mapToLong(Long::parseLong).findFirst());
        } catch (NumberFormatException e) {
            throw malformed();
        }
    }

    private static String write(List<Search.Span> list) {
        return list.stream()
                .map(span ->
                        span.partition()
                                + ":"
                                + span.from()
                                + ":"
                                + span.to()
                                + ":"
                                + (span.atMs().isPresent() ? span.atMs().getAsLong() : ""))
                .collect(Collectors.joining(","));
    }

    private static MlogException malformed() {
        return Query.refusal("invalid search cursor in the request body; start the search again");
    }
}

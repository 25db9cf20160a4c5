package io.mlog.rest;

import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.RecordLine;
import io.mlog.protocol.UnicodeText;
import io.mlog.services.text.ByteSearch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Reads the records of {@code POST /v1/topics/T/records}, as its parameters and content type say.
 */
final class PostedBody implements BodyFormat {
    private static final Set<String> NDJSON_TYPES =
            Set.of(
                    "application/x-ndjson",
                    "application/ndjson",
                    "application/jsonl",
                    "application/jsonlines",
                    "application/x-jsonlines");

    /** The size of the shortest record or header in JSON. */
    private static final int MIN_OBJECT_BYTES = 12;

    private enum Input {
        /** The body is one value. */
        VALUE,
        /** Each line is a value, and must be JSON. */
        NDJSON,
        /** Each line is a value. */
        LINES,
        /** Each line is a {@link RecordLine}. */
        RECORDS
    }

    private final JsonValues json = new JsonValues();
    private final Input input;
    private final Optional<Bytes> key;
    private final Optional<String> keyField;
    private final OptionalInt partition;
    private final List<RecordHeader> headers;

    PostedBody(Query query, String mediaType) {
        query.rejectTogether("key", "key-field");
        input =
                query.word("input")
                        .map(PostedBody::input)
                        .orElse(NDJSON_TYPES.contains(mediaType) ? Input.NDJSON : Input.VALUE);
        key = query.bytes("key");
        keyField = query.text("key-field");
        partition = query.partition();
        // An immutable list is shared by all records instead of being copied for each.
        headers = List.copyOf(headers(query));
        if (input == Input.RECORDS
                && (key.isPresent() || keyField.isPresent() || !headers.isEmpty())) {
            throw Problem.invalid(
                    "input=json reads keys and headers from the lines: remove 'key', 'key-field' and 'header'");
        }
    }

    private static Input input(String word) {
        return switch (word) {
            case "json" -> Input.RECORDS;
            case "lines" -> Input.LINES;
            default -> throw Query.invalid("input", word, "json or lines");
        };
    }

    /** The record headers of the parameter {@code header}. */
    static List<RecordHeader> headers(Query query) {
        return query.all("header").stream().map(PostedBody::header).toList();
    }

    private static RecordHeader header(Bytes pair) {
        for (int i = 1; i < pair.length(); i++) {
            if (pair.array()[pair.offset() + i] == '=') {
                return new RecordHeader(
                        slice(pair, 0, i).utf8(), slice(pair, i + 1, pair.length()));
            }
        }
        throw Query.invalid("header", pair.utf8(), "NAME=VALUE");
    }

    @Override
    public long maxObjects(ByteBuffer body) {
        return switch (input) {
            case VALUE -> 1;
            case NDJSON, LINES ->
                    Math.min(PostedRecord.MAX_PER_REQUEST, 1 + ByteSearch.count(body, '\n'));
            case RECORDS ->
                    Math.min(ByteSearch.count(body, '{'), body.remaining() / MIN_OBJECT_BYTES);
        };
    }

    @Override
    public List<PostedRecord> parse(Bytes body) {
        return input == Input.VALUE
                ? List.of(record(0, 0, body))
                : lines(UnicodeText.withoutMark(JsonValues.requireUtf8(body)));
    }

    private List<PostedRecord> lines(Bytes text) {
        List<PostedRecord> records = new ArrayList<>();
        int start = 0;
        for (int number = 1; start < text.length(); number++) {
            int end =
                    ByteSearch.indexOf(
                                    text.array(),
                                    text.offset() + start,
                                    text.offset() + text.length(),
                                    '\n')
                            - text.offset();
            boolean crlf = end > start && text.array()[text.offset() + end - 1] == '\r';
            add(records, number, slice(text, start, crlf ? end - 1 : end));
            start = end + 1;
        }
        return records;
    }

    private void add(List<PostedRecord> records, int number, Bytes line) {
        if (isBlank(line)) {
            return;
        }
        PostedRecord.checkRoomIn(records);
        try {
            records.add(record(records.size(), number, line));
        } catch (Problem | MlogException e) {
            throw Problem.of(e).at(records.size(), number);
        }
    }

    private PostedRecord record(int index, int line, Bytes text) {
        if (input == Input.RECORDS) {
            RecordLine read =
                    RecordLine.read(text)
                            .orElseThrow(() -> Problem.invalid("expected a JSON object"));
            return new PostedRecord(
                    index,
                    line,
                    partition.isPresent() ? partition : read.partition(),
                    read.record());
        }
        if (input == Input.NDJSON && keyField.isEmpty()) {
            json.check(text);
        }
        Bytes recordKey = keyField.map(path -> keyAt(path, text)).or(() -> key).orElse(null);
        return new PostedRecord(index, line, partition, new NewRecord(recordKey, text, headers));
    }

    private Bytes keyAt(String path, Bytes value) {
        return Bytes.utf8(
                json.field(value, path)
                        .orElseThrow(() ->
                                Problem.invalid(
                                        "the value has no string, number or boolean at the key-field '%s'"
                                                .formatted(path))));
    }

    private static boolean isBlank(Bytes line) {
        for (int i = 0; i < line.length(); i++) {
            if (" \t\r".indexOf(line.array()[line.offset() + i]) < 0) {
                return false;
            }
        }
        return true;
    }

    private static Bytes slice(Bytes bytes, int from, int to) {
        return Bytes.of(bytes.array(), bytes.offset() + from, to - from);
    }
}

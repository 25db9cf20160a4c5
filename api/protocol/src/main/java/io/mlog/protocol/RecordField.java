package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A part of a record that a filter expression compares or a column shows: {@code key}, {@code
 * value}, {@code header.NAME}, {@code key.PATH} or {@code value.PATH}. Any other name is a path in
 * the value. Immutable.
 *
 * @hidden For mlog's own modules.
 */
public final class RecordField {
    private static final int PREVIEW_CHARS = 200;

    private final boolean inKey;
    private final @Nullable String header;
    private final @Nullable JsonPath path;

    private RecordField(boolean inKey, @Nullable String header, @Nullable JsonPath path) {
        this.inKey = inKey;
        this.header = header;
        this.path = path;
    }

    /** Returns the field with this name. */
    public static RecordField named(String name) {
        String[] parts =
                name.replaceAll("\\[\\*?]", "").replaceAll("\\.?(\\[\\d+])", ".$1").split("\\.", 2);
        String root = parts[0].toLowerCase(Locale.ROOT);
        JsonPath rest = parts.length == 2 ? new JsonPath(parts[1]) : null;
        if (root.equals("header") && rest != null) {
            return new RecordField(false, name.substring("header.".length()), null);
        }
        return switch (root) {
            case "key" -> new RecordField(true, null, rest);
            // Users of jq and JSONPath write .a and $.a.
            case "value", "", "$" -> new RecordField(false, null, rest);
            default -> new RecordField(false, null, new JsonPath(String.join(".", parts)));
        };
    }

    /**
     * Returns the beginning of the field's values, separated by commas; empty if the record lacks
     * the field.
     */
    public String preview(FetchedRecord record) {
        StringJoiner values = new StringJoiner(", ");
        any(record, false, value -> values.add(beginning(value)).length() > PREVIEW_CHARS);
        String text = values.toString();
        if (text.length() <= PREVIEW_CHARS) {
            return text;
        }
        boolean splitsPair = Character.isLowSurrogate(text.charAt(PREVIEW_CHARS));
        return text.substring(0, splitsPair ? PREVIEW_CHARS - 1 : PREVIEW_CHARS) + "…";
    }

    private static String beginning(@Nullable Bytes value) {
        if (value == null) {
            return "null";
        }
        int length = Math.min(value.length(), 4 * PREVIEW_CHARS);
        return length == 0 ? "\"\"" : Bytes.of(value.array(), value.offset(), length).utf8();
    }

    /** A JSON field or a header exists even if it is null. */
    boolean exists(FetchedRecord record) {
        return any(record, false, value -> value != null || path != null || header != null);
    }

    /** Whether the field is null or missing. */
    boolean isNull(FetchedRecord record) {
        return !any(record, false, value -> value != null);
    }

    /** Tests the text of each value or array element that is not null. */
    boolean anyText(FetchedRecord record, Predicate<Bytes> test) {
        return any(record, true, value -> value != null && test.test(value));
    }

    private boolean any(FetchedRecord record, boolean elements, Predicate<@Nullable Bytes> test) {
        if (header != null) {
            return record.headers().stream()
                    .anyMatch(each -> each.key().equals(header) && test.test(each.value()));
        }
        Bytes data = inKey ? record.key() : record.value();
        if (data == null) {
            return path == null && test.test(null);
        }
        if (path == null) {
            return test.test(unquoted(data));
        }
        JsonPath.Test onText = parser -> test.test(text(data, parser));
        return elements ? path.anyElement(data, onText) : path.anyValue(data, onText);
    }

    /** A key or value whose schema is a string is decoded to JSON, with quotes. */
    private static @Nullable Bytes unquoted(Bytes data) {
        if (data.length() < 2 || data.array()[data.offset()] != '"') {
            return data;
        }
        try (JsonParser parser = Json.parser(data, false)) {
            parser.nextToken();
            Bytes text = text(data, parser);
            return parser.nextToken() == null ? text : data;
        } catch (IOException notJson) {
            return data;
        }
    }

    /** Objects, arrays and strings without escapes are not copied, because they may be large. */
    private static @Nullable Bytes text(Bytes json, JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        // The position is negative if the parser has detected UTF-16.
        int start = (int) parser.currentTokenLocation().getByteOffset();
        if (start >= 0 && token.isStructStart()) {
            int end = (int) parser.skipChildren().currentLocation().getByteOffset();
            return Bytes.of(json.array(), json.offset() + start, end - start);
        }
        if (start >= 0 && token == JsonToken.VALUE_STRING) {
            byte[] array = json.array();
            int first = json.offset() + start + 1;
            for (int i = first; i < json.offset() + json.length() && array[i] != '\\'; i++) {
                if (array[i] == '"') {
                    return Bytes.of(array, first, i - first);
                }
            }
        }
        return token == JsonToken.VALUE_NULL ? null : Bytes.utf8(parser.getText());
    }
}

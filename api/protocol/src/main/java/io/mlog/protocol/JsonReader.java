package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one message from a stream of tokens; refusals name the field. One thread, one
 * message.
 *
 * <p>A message gets a name from {@link #nextField} and then either reads the value with the method
 * of its type or {@link #skip}s it.
 */
final class JsonReader {
    private final JsonParser parser;
    private int throttleMs;
    private boolean batchFrames;
    private @Nullable ByteBuffer batches;

    /**
     * The parser must be at the object's start, or at a field's value with more fields after it.
     */
    JsonReader(JsonParser parser) {
        this.parser = parser;
    }

    /** One element of a list. */
    interface ElementReader<T> {
        T read() throws IOException;
    }

    /** Expects that the present value is an object; its fields come next. */
    void object() {
        expect(JsonToken.START_OBJECT, "an object");
    }

    /** Expects that the whole text is an object; its fields come next. */
    void wholeObject() {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw refuse("expected a JSON object, not " + found());
        }
    }

    /** Expects that nothing follows the whole object. */
    void end() throws IOException {
        if (parser.nextToken() != null) {
            throw refuse("unexpected content after the JSON object");
        }
    }

    /** Name of the next field, with its value as the present value; null at the object's end. */
    @Nullable String nextField() throws IOException {
        String name = parser.nextFieldName();
        if (name != null) {
            parser.nextToken();
        }
        return name;
    }

    void skip() throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)
                && ResponseCodec.THROTTLE_FIELD.equals(parser.currentName())
                && parser.getNumberType() == JsonParser.NumberType.INT) {
            throttleMs = parser.getIntValue();
        }
        batchFrames |=
                parser.hasToken(JsonToken.VALUE_TRUE)
                        && BatchFrame.OFFER_FIELD.equals(parser.currentName());
        parser.skipChildren();
    }

    /** The field that any response can end with, and that its message has skipped. */
    int throttleMs() {
        return throttleMs;
    }

    /** Whether the message has skipped the offer or the confirmation of {@link BatchFrame}s. */
    boolean batchFrames() {
        return batchFrames;
    }

    /** The record batches after the JSON object; null if the payload is only JSON. */
    @Nullable ByteBuffer batches() {
        return batches;
    }

    void batches(@Nullable ByteBuffer ofFrame) {
        batches = ofFrame;
    }

    boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    @Codec
    String string() throws IOException {
        expect(JsonToken.VALUE_STRING, "a string");
        if (parser.getTextLength() > Json.MAX_STRING_CHARS) {
            throw refuse(
                    "field '%s' has %s characters, more than the limit of %s"
                            .formatted(path(), parser.getTextLength(), Json.MAX_STRING_CHARS));
        }
        return parser.getText();
    }

    @Nullable String stringOrNull() throws IOException {
        return isNull() ? null : string();
    }

    Optional<String> optionalString() throws IOException {
        return Optional.ofNullable(stringOrNull());
    }

    @Codec
    @Nullable Bytes bytesOrNull() throws IOException {
        if (isNull()) {
            return null;
        }
        expect(JsonToken.VALUE_STRING, "a base64 string or null");
        return Bytes.of(parser.getBinaryValue());
    }

    long int64() throws IOException {
        expect(JsonToken.VALUE_NUMBER_INT, "an integer");
        return parser.getLongValue();
    }

    double decimal() throws IOException {
        if (!parser.currentToken().isNumeric()) {
            throw wrongType("a number");
        }
        return parser.getDoubleValue();
    }

    /** The one of the choices that the present string names. */
    <T> T oneOf(T[] choices, Function<T, String> name) throws IOException {
        String text = string();
        return Stream.of(choices)
                .filter(choice -> name.apply(choice).equals(text))
                .findAny()
                .orElseThrow(() ->
                        refuse(
                                "field '%s' is '%s', but must be one of %s"
                                        .formatted(
                                                path(),
                                                text,
                                                Stream.of(choices).map(name).toList())));
    }

    long int64(long min, long max) throws IOException {
        long value = int64();
        if (value < min || value > max) {
            throw refuse(
                    "field '"
                            + path()
                            + "' is "
                            + value
                            + ", but must be between "
                            + min
                            + " and "
                            + max);
        }
        return value;
    }

    int int32(int min, int max) throws IOException {
        return (int) int64(min, max);
    }

    /** Of a record: -1 for none. */
    OptionalLong timestampMs() throws IOException {
        return OptionalLong.of(int64(-1, Long.MAX_VALUE));
    }

    @Codec
    boolean bool() {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE) {
            return token == JsonToken.VALUE_TRUE;
        }
        throw wrongType("true or false");
    }

    /**
     * An object or array as compact JSON, whose numbers keep their digits; null for any other
     * value.
     */
    @Nullable String document() throws IOException {
        if (!parser.currentToken().isStructStart()) {
            return null;
        }
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(text)) {
            int depth = 0;
            do {
                JsonToken token = depth == 0 ? parser.currentToken() : parser.nextToken();
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                if (token.isNumeric()) {
                    out.writeNumber(parser.getText());
                } else {
                    out.copyCurrentEvent(parser);
                }
            } while (depth > 0);
        }
        return text.toString();
    }

    boolean standsOnObject() {
        return parser.currentToken() == JsonToken.START_OBJECT;
    }

    /** Moves to the next element of an array, which must exist. */
    void nextElement() throws IOException {
        parser.nextToken();
    }

    boolean standsOnString() {
        return parser.currentToken() == JsonToken.VALUE_STRING;
    }

    Acks acks() throws IOException {
        long number = int64();
        if (number == 0) {
            return Acks.NONE;
        }
        if (number == 1) {
            return Acks.LEADER;
        }
        if (number == 2) {
            return Acks.ALL;
        }
        throw new MlogException(
                ErrorCode.INVALID_REQUIRED_ACKS,
                "acks "
                        + number
                        + " is invalid: use 0 (no response), 1 (leader only) or 2 (all in-sync replicas)");
    }

    OptionalLong optionalInt64() throws IOException {
        return isNull() ? OptionalLong.empty() : OptionalLong.of(int64());
    }

    @Codec
    TopicId topicId() throws IOException {
        String text = string();
        try {
            return TopicId.parse(text);
        } catch (IllegalArgumentException e) {
            throw refuse("field '" + path() + "': " + e.getMessage());
        }
    }

    Optional<HostPort> optionalAddress() throws IOException {
        return isNull() ? Optional.empty() : Optional.of(address());
    }

    @Codec
    HostPort address() throws IOException {
        String text = string();
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw refuse("field '" + path() + "': " + e.getMessage());
        }
    }

    <T> List<T> list(ElementReader<T> element) throws IOException {
        expect(JsonToken.START_ARRAY, "an array");
        List<T> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(element.read());
        }
        return elements;
    }

    /** An object of strings, in the order of the text. */
    @Codec
    Map<String, String> stringMap() throws IOException {
        object();
        Map<String, String> map = new LinkedHashMap<>();
        for (String name = nextField(); name != null; name = nextField()) {
            map.put(name, string());
        }
        return map;
    }

    /** An object of strings and nulls, in the order of the text. */
    @Codec
    Map<String, Optional<String>> optionalStringMap() throws IOException {
        object();
        Map<String, Optional<String>> map = new LinkedHashMap<>();
        for (String name = nextField(); name != null; name = nextField()) {
            map.put(name, optionalString());
        }
        return map;
    }

    /** The value of a required field. */
    <T> T required(String field, @Nullable T value) {
        if (value == null) {
            throw refuse("field '" + field + "' is missing");
        }
        return value;
    }

    MlogException refuse(String message) {
        return new MlogException(ErrorCode.INVALID_REQUEST, message);
    }

    /** Refuses what is no JSON, with its place. */
    MlogException notJson(JsonProcessingException e) {
        String path = path();
        JsonLocation at = Objects.requireNonNullElse(e.getLocation(), parser.currentLocation());
        String position =
                at.getLineNr() > 1
                        ? "line %s, column %s of the object"
                                .formatted(at.getLineNr(), at.getColumnNr())
                        : "at byte " + Math.max(at.getByteOffset(), at.getCharOffset());
        return refuse(
                (path.isEmpty() ? "" : "field '" + path + "': ")
                        + JsonErrors.cause(e)
                        + " ("
                        + position
                        + ")");
    }

    /** The path of the present value, such as {@code records[3].key}. */
    String path() {
        return parser.getParsingContext()
                .pathAsPointer()
                .toString()
                .replaceFirst("^/", "")
                .replaceAll("/(\\d+)(?=/|$)", "[$1]")
                .replace('/', '.');
    }

    private void expect(JsonToken token, String wanted) {
        if (parser.currentToken() != token) {
            throw wrongType(wanted);
        }
    }

    private MlogException wrongType(String wanted) {
        return refuse("field '" + path() + "' must be " + wanted + ", not " + found());
    }

    private String found() {
        return switch (Objects.requireNonNullElse(parser.currentToken(), JsonToken.NOT_AVAILABLE)) {
            case VALUE_STRING -> "a string";
            case VALUE_NUMBER_INT -> "an integer";
            case VALUE_NUMBER_FLOAT -> "a decimal number";
            case VALUE_TRUE, VALUE_FALSE -> "a boolean";
            case VALUE_NULL -> "null";
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case END_ARRAY -> "the end of the array";
            default -> "the end of the input";
        };
    }
}

package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.JsonErrors;
import io.mlog.protocol.UnicodeText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the JSON in one request's body, without building trees. Invalid JSON throws a 400. */
final class JsonValues {
    /** A line with a new field name copies the factory's whole table of names. */
    private static final int BYTES_PER_FACTORY = 256 << 10;

    private long parsedBytes;

    /** Not shared between requests, because a factory keeps the field names that it has seen. */
    private JsonFactory factory =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                    .build();

    /** Reads a value from its first token to its last. */
    interface Reading<T> {
        T from(JsonParser parser) throws IOException;
    }

    /** Reads a text that must be exactly one JSON value. */
    <T> T read(Bytes text, Reading<T> reading) {
        Bytes json = UnicodeText.withoutMark(text);
        if (parsedBytes > BYTES_PER_FACTORY) {
            factory = factory.copy();
            parsedBytes = 0;
        }
        parsedBytes += json.length();
        try (JsonParser parser = factory.createParser(json.array(), json.offset(), json.length())) {
            if (parser.nextToken() == null) {
                throw Problem.invalid("expected JSON, but the text is empty");
            }
            T result = reading.from(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(
                        parser,
                        "there is more than one JSON value; curl -d @FILE removes line breaks, so use --data-binary @FILE",
                        parser.currentTokenLocation());
            }
            return result;
        } catch (JsonProcessingException e) {
            throw Problem.invalid("invalid JSON: " + JsonErrors.describe(e));
        } catch (IOException e) {
            throw Problem.invalid("invalid JSON: " + e.getMessage());
        }
    }

    /** Rejects a body whose byte order mark declares another encoding. */
    static Bytes requireUtf8(Bytes body) {
        Charset charset = UnicodeText.declaredCharset(body).orElse(UTF_8);
        if (!charset.equals(UTF_8)) {
            throw Problem.invalid(
                    "the body is encoded in %s: convert it to UTF-8".formatted(charset));
        }
        return body;
    }

    void check(Bytes json) {
        read(json, JsonParser::skipChildren);
    }

    /** The text of the string, number or boolean at a path such as {@code ship.city}. */
    Optional<String> field(Bytes json, String path) {
        return read(json, parser -> Optional.ofNullable(find(parser, path, 0)));
    }

    /** Follows the path from index {@code at} on. A name in the JSON may contain dots too. */
    private static @Nullable String find(JsonParser parser, String path, int at)
            throws IOException {
        JsonToken token = parser.currentToken();
        boolean arrived = at > path.length();
        if (arrived || token != JsonToken.START_OBJECT) {
            parser.skipChildren();
            return arrived && token.isScalarValue() && token != JsonToken.VALUE_NULL
                    ? parser.getText()
                    : null;
        }
        String found = null;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            int end = at + name.length();
            parser.nextToken();
            if (found == null
                    && path.startsWith(name, at)
                    && (end == path.length() || path.charAt(end) == '.')) {
                found = find(parser, path, end + 1);
            } else {
                parser.skipChildren();
            }
        }
        return found;
    }

    /** The parser's present value without white space. Numbers keep their digits. */
    Bytes compact(JsonParser parser) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = factory.createGenerator(bytes)) {
            int depth = 0;
            do {
                JsonToken token = parser.currentToken();
                if (token.isNumeric()) {
                    out.writeNumber(parser.getText());
                } else {
                    out.copyCurrentEvent(parser);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            } while (depth > 0 && parser.nextToken() != null);
        }
        return Bytes.of(bytes.toByteArray());
    }
}

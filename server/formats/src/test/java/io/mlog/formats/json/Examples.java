package io.mlog.formats.json;

import io.mlog.formats.Import;
import io.mlog.formats.InvalidValueException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Schemas and records for the tests, written with single quotes in place of double ones. */
final class Examples {
    static final String DRAFT_4 = "http://json-schema.org/draft-04/schema#";
    static final String DRAFT_7 = "http://json-schema.org/draft-07/schema#";
    static final String DRAFT_2019 = "https://json-schema.org/draft/2019-09/schema";
    static final String DRAFT_2020 = "https://json-schema.org/draft/2020-12/schema";

    private Examples() {}

    static String json(String text) {
        return text.replace('\'', '"');
    }

    static JsonSchema schema(String text, Import... imports) {
        return JsonSchema.parse(json(text), List.of(imports));
    }

    /** Adds {@code $schema} to a schema object. */
    static String in(String draft, String text) {
        return "{'$schema':'" + draft + (text.equals("{}") ? "'" : "',") + text.substring(1);
    }

    static Import imported(String name, String text) {
        return new Import(name, json(text));
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(json(text).getBytes(StandardCharsets.UTF_8));
    }

    /** The validation error, or "valid". */
    static String verdict(JsonSchema schema, String value) {
        ByteBuffer payload = bytes(value);
        try {
            schema.validate(payload, payload);
            return "valid";
        } catch (InvalidValueException invalid) {
            return String.valueOf(invalid.getMessage());
        }
    }

    /** Joins {@code count} copies with commas. In each, %1$s is its index and %2$s the next one. */
    static String repeated(int count, String template) {
        return IntStream.range(0, count)
                .mapToObj(i -> template.replace("%1$s", "" + i).replace("%2$s", "" + (i + 1)))
                .collect(Collectors.joining(","));
    }
}

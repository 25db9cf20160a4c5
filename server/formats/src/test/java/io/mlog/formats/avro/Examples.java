package io.mlog.formats.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.formats.Import;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Short forms for tests. In schemas and JSON, an apostrophe stands for a quotation mark. */
final class Examples {
    static final int MAX_BYTES = 1 << 20;

    private Examples() {}

    static String json(String text) {
        return text.replace('\'', '"');
    }

    static AvroSchema parse(String text, Import... imports) {
        return AvroSchema.parse(json(text), List.of(imports));
    }

    static String record(String name, String... fields) {
        return "{'type':'record','name':'"
                + name
                + "','fields':["
                + String.join(",", fields)
                + "]}";
    }

    /** The type may be followed by more members of the field. */
    static String field(String name, String type) {
        return "{'name':'" + name + "','type':" + type + "}";
    }

    static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    static void validate(AvroSchema schema, byte[] payload) {
        ByteBuffer buffer = ByteBuffer.wrap(payload).asReadOnlyBuffer();
        schema.validate(buffer, buffer);
    }

    static String toJson(AvroSchema schema, byte[] payload) {
        return toJson(schema, payload, MAX_BYTES);
    }

    static String toJson(AvroSchema schema, byte[] payload, int maxBytes) {
        ByteBuffer buffer = ByteBuffer.wrap(payload).asReadOnlyBuffer();
        return new String(schema.toJson(buffer, buffer, maxBytes), UTF_8);
    }

    static byte[] fromJson(AvroSchema schema, String text) {
        return schema.fromJson(json(text).getBytes(UTF_8), Optional.empty(), MAX_BYTES);
    }
}

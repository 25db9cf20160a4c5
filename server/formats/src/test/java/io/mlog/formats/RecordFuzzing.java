package io.mlog.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.mlog.scale.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Reads an input both as a record and as JSON to encode. Its first byte selects a sample's schema.
 * After {@link #OWN_SCHEMA}, the input instead contains a schema, up to a zero byte.
 */
public abstract class RecordFuzzing implements FuzzTarget {
    private static final byte OWN_SCHEMA = '$';
    private static final int MAX_BYTES = 16 << 10;

    /** Parsing a longer schema for each input would leave little time for the records. */
    private static final int MAX_SCHEMA_CHARS = 300;

    private final Function<String, ParsedSchema> parser;
    private final List<ParsedSchema> schemas = new ArrayList<>();
    private final List<byte[]> seeds = new ArrayList<>();

    protected RecordFuzzing(Function<String, ParsedSchema> parser) {
        this.parser = parser;
    }

    /** Adds a schema and matching documents. An apostrophe stands for a quotation mark. */
    protected final void sample(String text, String... documents) {
        String source = text.replace('\'', '"');
        ParsedSchema schema = parser.apply(source);
        for (String document : documents) {
            byte[] json = document.replace('\'', '"').getBytes(UTF_8);
            for (byte[] payload :
                    List.of(json, schema.fromJson(json, Optional.empty(), MAX_BYTES))) {
                seeds.add(FuzzTarget.input(schemas.size(), payload));
                if (source.length() <= MAX_SCHEMA_CHARS) {
                    String both = source + '\0' + new String(payload, ISO_8859_1);
                    seeds.add(FuzzTarget.input(OWN_SCHEMA, both.getBytes(ISO_8859_1)));
                }
            }
        }
        schemas.add(schema);
    }

    @Test
    protected void theSeedsAreAccepted() throws Exception {
        checkSeeds();
    }

    @Override
    public List<byte[]> seeds() {
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        if (input[0] != OWN_SCHEMA) {
            return accepts(
                    schemas.get(Math.floorMod(input[0], schemas.size())), FuzzTarget.rest(input));
        }
        int end = new String(input, ISO_8859_1).indexOf(0);
        if (end < 0 || end - 1 > MAX_SCHEMA_CHARS) {
            return false;
        }
        ParsedSchema schema;
        try {
            schema = parser.apply(new String(input, 1, end - 1, UTF_8));
        } catch (InvalidSchemaException rejected) {
            return false;
        }
        return accepts(schema, Arrays.copyOfRange(input, end + 1, input.length));
    }

    private static boolean accepts(ParsedSchema schema, byte[] payload) throws IOException {
        boolean valid =
                read(
                                payload,
                                bytes -> {
                                    schema.validate(bytes, bytes);
                                    return payload;
                                })
                        .isPresent();
        Optional<byte[]> json = read(payload, bytes -> schema.toJson(bytes, bytes, MAX_BYTES));
        if (json.isPresent()) {
            requireJson(json.get());
        }
        Optional<byte[]> encoded =
                read(payload, _ -> schema.fromJson(payload, Optional.empty(), MAX_BYTES));
        try {
            encoded.map(ByteBuffer::wrap).ifPresent(bytes -> schema.validate(bytes, bytes));
        } catch (InvalidValueException e) {
            // Protobuf's unknown fields are invalid, but are encoded on request.
            if (!new String(payload, ISO_8859_1).contains("@unknown")) {
                throw new AssertionError("the encoded record is invalid", e);
            }
        }
        if (json.or(() -> encoded).filter(result -> result.length > MAX_BYTES).isPresent()) {
            throw new AssertionError("the result exceeds its limit");
        }
        return (valid && json.isPresent()) || encoded.isPresent();
    }

    private static Optional<byte[]> read(byte[] payload, Function<ByteBuffer, byte[]> reader) {
        try {
            return Optional.of(reader.apply(ByteBuffer.wrap(payload).asReadOnlyBuffer()));
        } catch (InvalidValueException rejected) {
            return Optional.empty();
        }
    }

    private static void requireJson(byte[] json) throws IOException {
        String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(json)).toString();
        try (JsonParser in = new JsonFactory().createParser(text)) {
            if (in.nextToken() == null
                    || in.skipChildren().nextToken() != null
                    || text.contains("\n")) {
                throw new AssertionError("not one JSON value on one line: " + text);
            }
        }
    }
}

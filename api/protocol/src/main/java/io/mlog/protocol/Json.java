package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * The rules for reading and writing JSON: the limits, and the common fields {@code id} and {@code
 * type}.
 */
final class Json {
    /** Deepest nesting that is accepted; our own messages need 5. */
    static final int MAX_DEPTH = 32;

    /**
     * Longest text, in characters. {@link JsonReader} checks it, because the parser would also
     * apply it to base64, which only the size of a frame limits.
     */
    static final int MAX_STRING_CHARS = 64 << 20;

    /** Above this number of remembered field names, the parsers start with an empty table. */
    private static final int MAX_NAMES = 1000;

    /** For generators. Use {@link #parser} to read. */
    static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxStringLength(Integer.MAX_VALUE)
                                    .maxNameLength(256)
                                    .maxNumberLength(32)
                                    .build())
                    // Field names from clients must not stay in memory for the life of the process.
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .disable(com.fasterxml.jackson.core.StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .disable(com.fasterxml.jackson.core.StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                    .build();

    /** The {@code type} field of each message, derived from the name of its enclosing class. */
    static final ClassValue<String> TYPES =
            new ClassValue<>() {
                @Override
                protected String computeValue(Class<?> message) {
                    String name = message.getEnclosingClass().getSimpleName();
                    return RpcResponse.class.isAssignableFrom(message) ? name + "Response" : name;
                }
            };

    private static volatile Parsers parsers = new Parsers();

    /** A factory keeps the field names that its parsers have seen, including unknown ones. */
    private static final class Parsers extends JsonFactory {
        private static final long serialVersionUID = 1L;

        Parsers() {
            super(FACTORY, null);
        }

        boolean isFull() {
            return _byteSymbolCanonicalizer.size() + _rootCharSymbols.size() > MAX_NAMES;
        }
    }

    private Json() {}

    /** A parser with the limits of our own messages. */
    static JsonParser parser(byte[] array, int offset, int length) throws IOException {
        if (parsers.isFull()) {
            parsers = new Parsers();
        }
        return parsers.createParser(array, offset, length);
    }

    /** The same, or with {@code large} one of {@link #forOneDocument}. */
    static JsonParser parser(Bytes json, boolean large) throws IOException {
        return large
                ? forOneDocument().createParser(json.array(), json.offset(), json.length())
                : parser(json.array(), json.offset(), json.length());
    }

    /**
     * A factory for one text that contains users' documents, which may exceed the limits of our own
     * messages. It is not shared, because a factory keeps the field names that it has seen.
     */
    static JsonFactory forOneDocument() {
        return FACTORY.rebuild()
                .streamReadConstraints(
                        StreamReadConstraints.builder()
                                .maxStringLength(Integer.MAX_VALUE)
                                .maxNameLength(Integer.MAX_VALUE)
                                .maxNumberLength(Integer.MAX_VALUE)
                                .build())
                .build();
    }

    static void write(JsonGenerator generator, OptionalLong id, Message message)
            throws IOException {
        begin(generator, id, message).endObject();
    }

    /** Writes a message, but leaves its object open. */
    static JsonWriter begin(JsonGenerator generator, OptionalLong id, Message message)
            throws IOException {
        JsonWriter out = new JsonWriter(generator);
        out.beginObject();
        if (id.isPresent()) {
            out.number("id", id.getAsLong());
        } else {
            out.nullValue("id");
        }
        out.string("type", message.type());
        message.writeFields(out);
        return out;
    }
}

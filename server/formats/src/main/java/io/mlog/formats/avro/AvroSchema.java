package io.mlog.formats.avro;

import io.mlog.formats.Import;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.formats.Sampling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;

/**
 * An Avro schema with the types that it references.
 *
 * <p>Defaults are not checked when parsing, because existing registries hold many schemas with
 * invalid ones. An invalid default fails only the JSON document or the comparison that needs it.
 * Properties such as {@code java-class} are kept as text and have no effect.
 */
public final class AvroSchema implements ParsedSchema {
    private final Schema schema;
    private final String canonical;
    private final Codec codec;
    private final long heapBytes;

    private AvroSchema(String text, List<Import> imports) {
        var texts = new SchemaTexts();
        var types = new NamedTypes();
        for (Import imported : imports) {
            try {
                types.parse(texts.checked(imported.text()));
            } catch (InvalidSchemaException e) {
                throw new InvalidSchemaException(
                        "reference " + JsonValues.quoted(imported.name()) + ": " + e.getMessage());
            }
        }
        List<Schema> referenced = types.all();
        schema = new Linker(types).link(types.parse(texts.checked(text)));
        canonical = SchemaPrinter.canonical(schema, referenced);
        codec = CodecCompiler.compile(schema);
        heapBytes = texts.heapBytes() + 2L * canonical.length();
    }

    /**
     * Parses a schema that may use the named types of {@code imports}.
     *
     * @throws InvalidSchemaException if a text is malformed or exceeds a limit
     */
    public static AvroSchema parse(String text, List<Import> imports) {
        if (imports.size() > Limits.REFERENCES) {
            throw new InvalidSchemaException(
                    "the schema has more than " + Limits.REFERENCES + " references");
        }
        var parsed = new AvroSchema(text, imports);
        if (parsed.canonical.equals(text)) {
            return parsed;
        }
        // The canonical text is the one that is stored, and it can be longer or nested more deeply.
        String canonical = parsed.canonical;
        try {
            return new AvroSchema(canonical, imports);
        } catch (InvalidSchemaException e) {
            throw new InvalidSchemaException("in its canonical form, " + e.getMessage());
        }
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return SchemaPrinter.normalized(canonical);
    }

    @Override
    public Optional<String> resolved(boolean normalize) {
        try {
            String text = SchemaPrinter.canonical(schema, List.of());
            return Optional.of(normalize ? SchemaPrinter.normalized(text) : text);
        } catch (InvalidSchemaException beyondJsonLimits) {
            return Optional.empty();
        }
    }

    @Override
    public String pretty() {
        return SchemaPrinter.pretty(canonical);
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, boolean readerIsNew) {
        return Comparison.problems(schema, ((AvroSchema) writer).schema, readerIsNew, true);
    }

    /** As {@link #problemsReading}, but every default counts as valid. */
    public List<Incompatibility> problemsReadingWithAnyDefault(
            ParsedSchema writer, boolean readerIsNew) {
        return Comparison.problems(schema, ((AvroSchema) writer).schema, readerIsNew, false);
    }

    @Override
    public void validate(ByteBuffer indexes, ByteBuffer payload) {
        codec.skip(payload, 0);
        requireEnd(payload);
    }

    @Override
    public byte[] toJson(ByteBuffer indexes, ByteBuffer payload, int maxBytes) {
        var json = new BoundedBytes(maxBytes);
        try (var out = new Decoding(json)) {
            codec.print(payload, out, 0);
            requireEnd(payload);
        } catch (BoundedBytes.Full e) {
            throw InvalidValueException.tooLarge("the JSON is larger than " + maxBytes + " bytes");
        } catch (IOException e) {
            throw new InvalidValueException("", "cannot be written as JSON: " + e.getMessage());
        }
        return json.toByteArray();
    }

    @Override
    public Optional<String> sample(Optional<String> message) {
        return Sampling.find(this, message, sampling -> new AvroSample(sampling).of(schema));
    }

    @Override
    public byte[] fromJson(byte[] json, Optional<String> message, int maxBytes) {
        var out = new Encoding(maxBytes, new Budget(Encoding.STEPS));
        try {
            out.write(codec, JsonValues.read(json), 0);
        } catch (BoundedBytes.Full e) {
            throw InvalidValueException.tooLarge(
                    "the encoded record is larger than " + maxBytes + " bytes");
        } catch (Budget.Exhausted e) {
            throw new InvalidValueException(
                    "", "the document needs too many defaults or attempts at union branches");
        }
        return out.bytes().toByteArray();
    }

    private static void requireEnd(ByteBuffer payload) {
        int left = payload.remaining();
        if (left > 0) {
            throw new InvalidValueException(
                    "",
                    left
                            + (left == 1 ? " byte follows" : " bytes follow")
                            + " the end of the value");
        }
    }
}

package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.Import;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.formats.Sampling;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A JSON Schema with its references. Immutable and thread-safe. */
public final class JsonSchema implements ParsedSchema {
    /** A record may take these steps, and more for each of its bytes, up to {@link #MAX_STEPS}. */
    private static final int STEPS_PER_RECORD = 5_000;

    private static final int STEPS_PER_BYTE = 50;
    private static final int MAX_STEPS = 3_000_000;
    private static final int QUICK_STEPS = 100_000;
    private static final int QUICK_BYTES = 16 << 10;

    /** Allows a record of the greatest depth, with a few references and unions on each level. */
    private static final int MAX_NESTED_SUBSCHEMAS = 5 * Limits.DEPTH;

    private final String canonical;
    private final List<Import> imports;
    private final Subschema root;
    private final Optional<String> obstacle;
    private final long heapBytes;

    /** Enough to apply the whole schema to each value of a record. */
    private final long stepsPerByte;

    private JsonSchema(JsonNode json, List<Import> imports) {
        SchemaGraph graph = new SchemaGraph();
        this.root = graph.read(json, imports);
        this.canonical = SchemaText.compact(json);
        this.imports = List.copyOf(imports);
        this.obstacle = graph.patterns.obstacle();
        this.stepsPerByte = (long) STEPS_PER_BYTE + graph.stepsPerByte();
        long chars = canonical.length();
        for (Import each : imports) {
            chars += 100 + each.name().length() + each.text().length();
        }
        // A text is kept whole, as names and values, and as keys of an enum.
        this.heapBytes = 1_000 + 3 * Character.BYTES * chars + graph.heapBytes();
    }

    /**
     * Parses a schema. Without {@code $schema} it is read as draft 7, and an import is read in the
     * draft of the schema.
     *
     * @throws InvalidSchemaException if it is malformed, exceeds a limit or has a reference that
     *     the imports do not resolve
     */
    public static JsonSchema parse(String text, List<Import> imports) {
        JsonNode json = SchemaText.parse(text, "the schema");
        long bytes = SchemaText.utf8Length(text);
        for (Import each : imports) {
            bytes += SchemaText.utf8Length(each.text());
        }
        if (imports.size() > Limits.REFERENCES || bytes > Limits.BYTES_WITH_REFERENCES) {
            throw new InvalidSchemaException(
                    "a schema may have at most %s references, and %s bytes together with them"
                            .formatted(Limits.REFERENCES, Limits.BYTES_WITH_REFERENCES));
        }
        JsonSchema schema = new JsonSchema(json, imports);
        // Numbers can grow when they are written, and the stored text must be readable again.
        SchemaText.parse(schema.canonical, "the schema in its canonical form");
        return schema;
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return SchemaText.sorted(SchemaText.parse(canonical, "the schema"));
    }

    @Override
    public String pretty() {
        return SchemaText.indented(SchemaText.parse(canonical, "the schema"));
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, boolean readerIsNew) {
        return compare((JsonSchema) writer, Comparison.Policy.STRICT, readerIsNew);
    }

    /**
     * Like {@link #problemsReading}, but assumes that producers write only the properties that
     * their schema declares. An open object can then gain or lose optional properties.
     */
    public List<Incompatibility> problemsReadingLeniently(
            ParsedSchema writer, boolean readerIsNew) {
        return compare((JsonSchema) writer, Comparison.Policy.LENIENT, readerIsNew);
    }

    private List<Incompatibility> compare(
            JsonSchema writer, Comparison.Policy policy, boolean readerIsNew) {
        return canonical.equals(writer.canonical) && imports.equals(writer.imports)
                ? List.of()
                : Comparison.run(root, writer.root, policy, readerIsNew);
    }

    @Override
    public Optional<String> validationObstacle() {
        return obstacle;
    }

    /** With a {@link #validationObstacle}, it checks only that the payload is JSON. */
    @Override
    public void validate(ByteBuffer indexes, ByteBuffer payload) {
        validateWithin(MAX_STEPS, payload);
    }

    @Override
    public boolean validateQuickly(ByteBuffer indexes, ByteBuffer payload) {
        return payload.remaining() <= QUICK_BYTES && validateWithin(QUICK_STEPS, payload);
    }

    /** Returns false if the payload needs more steps, and is allowed more. */
    private boolean validateWithin(long maxSteps, ByteBuffer payload) {
        long steps = Math.min(MAX_STEPS, STEPS_PER_RECORD + stepsPerByte * payload.remaining());
        JsonNode value = Payloads.tree(payload);
        if (obstacle.isPresent()) {
            return true;
        }
        try {
            Mismatch mismatch =
                    new Validation(new Budget(Math.min(steps, maxSteps), MAX_NESTED_SUBSCHEMAS))
                            .check(root, value);
            if (mismatch != null) {
                throw mismatch.toException();
            }
            return true;
        } catch (Budget.Exhausted limit) {
            if (maxSteps < steps) {
                return false;
            }
            throw new InvalidValueException(
                    "",
                    "validation would take "
                            + limit.getMessage()
                            + "; simplify the schema or the record");
        }
    }

    @Override
    public byte[] toJson(ByteBuffer indexes, ByteBuffer payload, int maxBytes) {
        return Payloads.compact(payload, maxBytes);
    }

    @Override
    public Optional<String> sample(Optional<String> message) {
        return Sampling.find(this, message, sampling -> JsonSample.of(root, sampling));
    }

    @Override
    public byte[] fromJson(byte[] json, Optional<String> message, int maxBytes) {
        byte[] compact = Payloads.compact(ByteBuffer.wrap(json), maxBytes);
        if (obstacle.isEmpty()) {
            ByteBuffer payload = ByteBuffer.wrap(compact);
            validate(payload, payload);
        }
        return compact;
    }
}

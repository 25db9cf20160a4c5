package io.mlog.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.formats.Import;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.formats.avro.AvroSchema;
import io.mlog.formats.json.JsonSchema;
import io.mlog.formats.protobuf.ProtobufSchema;
import io.mlog.protocol.UnicodeText;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Parses schemas on demand, and keeps the recently used ones in the memory that the texts leave. A
 * format's library is loaded by its first schema. Owned by the registry's thread.
 */
public final class ParsedSchemas {
    /** A new schema may take this fraction of the share when it is parsed. */
    private static final int NEW_SCHEMA_DIVISOR = 2;

    /** What a parser may hold for each byte of text until it returns. */
    private static final int WORK_PER_BYTE = 30;

    private static final long MEMORY_WAIT_MS = 500;

    /** Optional parsing may take a second at once, and a tenth of the thread's time overall. */
    private static final int SPARE_MS = 1000;

    private static final int SPARE_RATIO = 10;

    private final RegistryState state;
    private final TextCache texts;
    private final LongSupplier nowMs;
    private final MemoryBudget memory;
    private final Runnable forgotten;
    private final Map<StoredSchema, ParsedSchema> recent = new LinkedHashMap<>(16, 0.75f, true);

    /** Also read by other threads, for metrics. */
    private final AtomicLong heapBytes = new AtomicLong();

    private long removals;

    /** When the time of all optional parsing will be paid off. */
    private long spentUntilMs;

    /**
     * @param forgotten called when others must release the parsed schemas that they keep
     */
    public ParsedSchemas(
            RegistryState state,
            TextCache texts,
            MemoryBudget memory,
            LongSupplier nowMs,
            Runnable forgotten) {
        this.texts = texts;
        this.nowMs = nowMs;
        this.spentUntilMs = nowMs.getAsLong();
        this.state = state;
        this.memory = memory;
        this.forgotten = forgotten;
    }

    public long heapBytes() {
        return heapBytes.get();
    }

    /** Must be called after records were applied to the state. */
    public void stateChanged() {
        if (removals != state.removals()) {
            removals = state.removals();
            texts.forgetRemoved();
            recent.clear();
            heapBytes.set(0);
            forgotten.run();
        }
        evict();
    }

    /**
     * The parsed form of a stored schema.
     *
     * @throws RegistryException if it is invalid, as a schema that another program wrote may be
     */
    public ParsedSchema of(StoredSchema schema) {
        ParsedSchema parsed = recent.get(schema);
        if (parsed == null) {
            parsed = parse(schema.context(), texts.of(schema));
            requireRoom(parsed, memory.shareBytes(MemoryKind.SCHEMAS));
            recent.put(schema, parsed);
            heapBytes.addAndGet(parsed.heapBytes());
            evict();
        }
        return parsed;
    }

    /** Parses a new schema, which every broker must have room for. */
    public ParsedSchema ofNew(String context, SchemaText content) {
        ParsedSchema parsed = parse(context, content);
        requireRoom(parsed, memory.admissionBytes(MemoryKind.SCHEMAS) / NEW_SCHEMA_DIVISOR);
        return parsed;
    }

    /** See {@link TextCache#of}. Parsed schemas make room for the text. */
    public SchemaText text(StoredSchema schema) {
        SchemaText content = texts.of(schema);
        evict();
        return content;
    }

    /**
     * Whether the schema has that fingerprint. Parses it only the first time, and does not cache
     * it.
     */
    public boolean matches(StoredSchema schema, Fingerprint wanted, boolean normalize) {
        if (!hasFingerprint(schema)) {
            long beganMs = nowMs.getAsLong();
            Fingerprint own = fingerprint(schema);
            schema.identityHash = own.identity();
            schema.normalizedHash = own.normalized();
            spentUntilMs =
                    Math.max(spentUntilMs, beganMs) + SPARE_RATIO * (nowMs.getAsLong() - beganMs);
        }
        return wanted.matches(schema, normalize);
    }

    private Fingerprint fingerprint(StoredSchema schema) {
        try {
            ParsedSchema parsed = recent.get(schema);
            return Fingerprint.of(parsed != null ? parsed : parse(schema.context(), text(schema)));
        } catch (RegistryException invalid) {
            return Fingerprint.INVALID;
        }
    }

    public boolean hasFingerprint(StoredSchema schema) {
        return schema.identityHash != 0;
    }

    /** Whether a search may compute a fingerprint that it can do without. */
    public boolean hasSpareTime() {
        return spentUntilMs - nowMs.getAsLong() < SPARE_MS * SPARE_RATIO;
    }

    /** Shrinks both caches to the memory that they may use now. */
    public void evict() {
        texts.evict();
        long limit = texts.roomBytes() - texts.heapBytes();
        Iterator<ParsedSchema> oldest = recent.values().iterator();
        boolean evicts = heapBytes() > limit && recent.size() > 1;
        while (heapBytes() > limit && recent.size() > 1) {
            heapBytes.addAndGet(-oldest.next().heapBytes());
            oldest.remove();
        }
        if (evicts) {
            forgotten.run();
        }
    }

    private static void requireRoom(ParsedSchema parsed, long limitBytes) {
        if (parsed.heapBytes() > limitBytes) {
            throw new RegistryException(
                    RegistryException.Code.TOO_LARGE,
                    "the parsed schema needs %d bytes of memory, but the limit is %d: split the schema, or raise MLOG_HEAP on every broker"
                            .formatted(parsed.heapBytes(), limitBytes));
        }
    }

    private ParsedSchema parse(String context, SchemaText content) {
        requireSize("the schema", content.text().length(), Limits.SCHEMA_BYTES);
        long bytes = content.text().getBytes(UTF_8).length;
        requireSize("the schema", bytes, Limits.SCHEMA_BYTES);
        List<Import> imports =
                new ReferenceWalk(state, texts, content.type()).importsOf(context, content);
        bytes += imports.stream().mapToLong(each -> each.text().length()).sum();
        requireSize("the schema with its references", bytes, Limits.BYTES_WITH_REFERENCES);
        try (WorkMemory work = new WorkMemory(memory, MEMORY_WAIT_MS)) {
            work.take(WORK_PER_BYTE * bytes);
            String text = UnicodeText.withoutMark(content.text());
            return switch (content.type()) {
                case SchemaText.AVRO -> AvroSchema.parse(text, imports);
                case SchemaText.PROTOBUF -> ProtobufSchema.parse(text, imports);
                case SchemaText.JSON -> JsonSchema.parse(text, imports);
                default ->
                        throw new InvalidSchemaException(
                                "schemaType must be AVRO, PROTOBUF or JSON");
            };
        } catch (InvalidSchemaException invalid) {
            throw new RegistryException(
                    RegistryException.Code.INVALID_SCHEMA,
                    invalid.namesFormat()
                            ? String.valueOf(invalid.getMessage())
                            : "invalid %s schema: %s"
                                    .formatted(content.type(), invalid.getMessage()));
        }
    }

    private static void requireSize(String what, long bytes, int limit) {
        if (bytes > limit) {
            throw new RegistryException(
                    RegistryException.Code.TOO_LARGE,
                    "%s exceeds the limit of %d bytes".formatted(what, limit));
        }
    }
}

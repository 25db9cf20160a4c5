package io.mlog.schemas.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The index entry of a schema: its ID, hashes of its content, and the versions that use it. {@link
 * TextCache} has the content. Owned by the registry's thread.
 */
public final class StoredSchema {
    /** This object, and its places in two {@link SortedList}s. */
    private static final int ENTRY_BYTES = 100;

    /** For each of several GUIDs: its part of the {@link Guids}, and its entry in the index. */
    private static final int GUID_BYTES = 80;

    private static final List<String> TYPES =
            List.of(SchemaText.AVRO, SchemaText.PROTOBUF, SchemaText.JSON);

    private final String context;
    private final int id;
    private final String type;
    private final Extras extras;
    private final int contentBytes;

    // Objects for these values would make the index a third larger.
    private final long guidHigh;
    private final long guidLow;
    private final long digestHigh;
    private final long digestLow;
    private final int frameHash;
    private final int wordsHash;

    /** See {@link Fingerprint}. Both are 0 until a search has parsed the schema. */
    int identityHash;

    int normalizedHash;

    /** Most schemas have one version, and need no list. */
    private @Nullable Version only;

    private @Nullable List<Version> several;

    /**
     * What most schemas lack. Those schemas share one instance.
     *
     * @param guids null if the schema has only one GUID
     */
    private record Extras(List<LogKey> references, @Nullable Guids guids) {
        static final Extras NONE = new Extras(List.of(), null);
    }

    /** A schema that no version uses yet. */
    public StoredSchema(String context, int id, Guids guids, SchemaText content) {
        this.context = context;
        this.id = id;
        int known = TYPES.indexOf(content.type());
        type = known < 0 ? content.type() : TYPES.get(known);
        List<LogKey> references =
                content.references().isEmpty()
                        ? List.of()
                        : content.references().stream()
                                .map(each -> LogKey.of(each.subjectIn(context), each.version()))
                                .toList();
        contentBytes = Math.toIntExact(content.heapBytes());
        Extras own = new Extras(references, guids.all().size() > 1 ? guids : null);
        extras = own.equals(Extras.NONE) ? Extras.NONE : own;
        guidHigh = guids.primary().getMostSignificantBits();
        guidLow = guids.primary().getLeastSignificantBits();
        ByteBuffer digest = content.digest();
        digestHigh = digest.getLong();
        digestLow = digest.getLong();
        frameHash = content.frameHash();
        wordsHash = content.wordsHash();
    }

    public String context() {
        return context;
    }

    public int id() {
        return id;
    }

    public Guids guids() {
        return extras.guids != null ? extras.guids : Guids.only(guid());
    }

    /** Spares reading most texts. A schema with metadata or rules always has several GUIDs. */
    public boolean mayHaveMetadataOrRules() {
        return extras.guids != null;
    }

    UUID guid() {
        return new UUID(guidHigh, guidLow);
    }

    /** See {@link SchemaText#type}. */
    public String type() {
        return type;
    }

    public boolean hasReferences() {
        return !extras.references.isEmpty();
    }

    List<LogKey> references() {
        return extras.references;
    }

    /** Whether this schema has exactly that text, type, references, metadata and rules. */
    public boolean has(SchemaText content) {
        ByteBuffer digest = content.digest();
        return digestHigh == digest.getLong() && digestLow == digest.getLong();
    }

    boolean hasContentAndGuidOf(StoredSchema other) {
        return digestHigh == other.digestHigh
                && digestLow == other.digestLow
                && guids().all().equals(other.guids().all());
    }

    /** See {@link SchemaText#frameHash}. */
    public int frameHash() {
        return frameHash;
    }

    /** See {@link SchemaText#wordsHash}. */
    public int wordsHash() {
        return wordsHash;
    }

    /** The heap of the content while it is cached. */
    int contentBytes() {
        return contentBytes;
    }

    long footprint() {
        long bytes =
                ENTRY_BYTES
                        + (TYPES.contains(type) ? 0 : SchemaText.heapBytes(type))
                        + (extras.equals(Extras.NONE) ? 0 : 24)
                        + (extras.guids == null ? 0 : (long) GUID_BYTES * guids().all().size())
                        + (hasReferences() ? 44 : 0);
        for (LogKey each : extras.references) {
            bytes += 4 + Footprint.keyBytes(each.subject());
        }
        return bytes;
    }

    /** Including soft-deleted ones. Empty once the schema has left the index. */
    public List<Version> versions() {
        if (several != null) {
            return Collections.unmodifiableList(several);
        }
        return only == null ? List.of() : List.of(only);
    }

    void add(Version version) {
        if (several != null) {
            several.add(version);
        } else if (only == null) {
            only = version;
        } else {
            several = new ArrayList<>(List.of(only, version));
            only = null;
        }
    }

    void remove(Version version) {
        only = null;
        if (several != null && several.remove(version) && several.size() == 1) {
            only = several.getFirst();
            several = null;
        }
    }

    void removeAll() {
        only = null;
        several = null;
    }
}

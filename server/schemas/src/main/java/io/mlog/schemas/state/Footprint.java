package io.mlog.schemas.state;

/**
 * The heap that a part of the registry takes.
 *
 * @param indexBytes in the index of this release
 * @param legacyBytes as counted by a broker below metadata version 11, which keeps all texts in
 *     memory
 */
public record Footprint(long indexBytes, long legacyBytes) {
    public static final Footprint NONE = new Footprint(0, 0);

    private static final int LEGACY_ENTRY_BYTES = 300;

    /** Without its schema and its subject. */
    static Footprint ofVersion(Subject subject) {
        return new Footprint(52, legacyEntryBytes(subject));
    }

    static Footprint ofSubject(Subject subject) {
        return new Footprint(24 + SchemaText.heapBytes(subject.name()), 0);
    }

    static Footprint ofContext(String context) {
        return new Footprint(40 + SchemaText.heapBytes(context), 0);
    }

    /** {@link IdMarks} counts its own heap. */
    static Footprint ofMark(String context) {
        return new Footprint(0, LEGACY_ENTRY_BYTES + SchemaText.heapBytes(context));
    }

    /** A config or a mode. */
    public static Footprint ofSetting(Subject subject, String json) {
        long bytes = SchemaText.heapBytes(json);
        return new Footprint(40 + keyBytes(subject) + bytes, legacyEntryBytes(subject) + bytes);
    }

    /** The key of a version shares the version's subject. */
    static Footprint ofSpelling(LogKey key, int keptBytes, int allBytes) {
        return new Footprint(
                56 + keptBytes + (key.type() == LogKey.Type.SCHEMA ? 24 : keyBytes(key.subject())),
                legacyEntryBytes(key.subject()) + allBytes);
    }

    /** A {@link LogKey} with its own subject. */
    static long keyBytes(Subject subject) {
        return 48
                + SchemaText.heapBytes(subject.name())
                + (subject.context().equals(Subject.DEFAULT_CONTEXT)
                        ? 0
                        : SchemaText.heapBytes(subject.context()));
    }

    private static long legacyEntryBytes(Subject subject) {
        return LEGACY_ENTRY_BYTES
                + SchemaText.heapBytes(subject.context())
                + SchemaText.heapBytes(subject.name());
    }

    public Footprint plus(Footprint other) {
        return new Footprint(indexBytes + other.indexBytes, legacyBytes + other.legacyBytes);
    }

    public Footprint minus(Footprint other) {
        return new Footprint(indexBytes - other.indexBytes, legacyBytes - other.legacyBytes);
    }
}

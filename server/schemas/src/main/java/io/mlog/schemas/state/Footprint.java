package io.mlog.schemas.state;

/** The heap, in bytes, that a part of the registry takes in the index. */
public final class Footprint {
    /** Without its schema and its subject. */
    static final long VERSION = 52;

    private Footprint() {}

    static long ofSubject(Subject subject) {
        return 24 + SchemaText.heapBytes(subject.name());
    }

    static long ofContext(String context) {
        return 40 + SchemaText.heapBytes(context);
    }

    /** A config or a mode. */
    public static long ofSetting(Subject subject, String json) {
        return 40 + keyBytes(subject) + SchemaText.heapBytes(json);
    }

    /** The key of a version shares the version's subject. */
    static long ofSpelling(LogKey key, int keptBytes) {
        return 56 + keptBytes + (key.type() == LogKey.Type.SCHEMA ? 24 : keyBytes(key.subject()));
    }

    /** A {@link LogKey} with its own subject. */
    static long keyBytes(Subject subject) {
        return 48
                + SchemaText.heapBytes(subject.name())
                + (subject.context().equals(Subject.DEFAULT_CONTEXT)
                        ? 0
                        : SchemaText.heapBytes(subject.context()));
    }
}

package io.mlog.formats;

/** The limits that keep a schema or a record from exhausting the broker. */
public final class Limits {
    /** The size of one schema's text, in UTF-8. */
    public static final int SCHEMA_BYTES = 1 << 20;

    /** The size of a schema's text together with all that it references. */
    public static final int BYTES_WITH_REFERENCES = 2 << 20;

    /** The references of one schema, including indirect ones. */
    public static final int REFERENCES = 100;

    /** The nesting of a schema or a record. */
    public static final int DEPTH = 100;

    /** The size of a schema in which every use of a named type is written out. */
    public static final int EXPANDED_NODES = 100_000;

    /** The incompatibilities that one comparison reports. */
    public static final int PROBLEMS = 20;

    private Limits() {}
}

package io.mlog.console.registry;

/** One version of a subject, with the ID of its schema. */
public record SubjectVersion(String subject, int version, int id, Schema schema) {
    /** Reads a version as the REST API returns it. */
    public static SubjectVersion parse(String json) {
        return new Reply(200, json).as(SchemaResponse.class).toVersion();
    }

    /** A version without its text, for lists. */
    public record Summary(String subject, int version, int id, String schemaType) {}

    /** This version without its text. */
    public Summary summary() {
        return new Summary(subject, version, id, schema.schemaType());
    }
}

package io.mlog.console.registry;

/** One version of a subject, with the ID of its schema. */
public record SubjectVersion(String subject, int version, int id, Schema schema) {
    static SubjectVersion read(JsonValue json) {
        return new SubjectVersion(
                json.field("subject").text(),
                json.field("version").number(),
                json.field("id").number(),
                Schema.read(json));
    }

    /** A version without its text, for lists. */
    public record Summary(String subject, int version, int id, String schemaType) {}

    /** This version without its text. */
    public Summary summary() {
        return new Summary(subject, version, id, schema.schemaType());
    }
}

package io.mlog.console.registry;

import java.util.ArrayList;
import java.util.List;

/**
 * A schema, with the field names of the REST API.
 *
 * @param schemaType AVRO, PROTOBUF or JSON
 * @param schema the text
 */
public record Schema(String schemaType, List<Reference> references, String schema) {
    public Schema {
        references = List.copyOf(references);
    }

    /** The version of another subject that a schema uses under {@code name}. */
    public record Reference(String name, String subject, int version) {
        /** As the option {@code --reference} takes it. */
        @Override
        public String toString() {
            return name + "=" + subject + ":" + version;
        }
    }

    static Schema read(JsonValue json) {
        return new Schema(
                json.optional("schemaType").map(JsonValue::text).orElse("AVRO"),
                json.list("references", Schema::reference),
                json.field("schema").text());
    }

    private static Reference reference(JsonValue json) {
        return new Reference(
                json.field("name").text(),
                json.field("subject").text(),
                json.field("version").number());
    }

    /** The differences of the text and of the references from an older schema. */
    public List<LineDiff.Hunk> changesSince(Schema older) {
        return LineDiff.between(older.lines(), lines());
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>(schema.lines().toList());
        references.forEach(reference -> lines.add("reference " + reference));
        return lines;
    }
}

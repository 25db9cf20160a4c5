package io.mlog.console.registry;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A schema as the REST API returns it, which omits fields that have their defaults. The response
 * for an ID has no subject and no version.
 */
record SchemaResponse(
        String subject,
        int version,
        int id,
        @Nullable String schemaType,
        @Nullable List<Schema.Reference> references,
        String schema,
        @Nullable Object metadata,
        @Nullable Object ruleSet) {
    Schema toSchema() {
        return new Schema(
                Objects.requireNonNullElse(schemaType, "AVRO"),
                Objects.requireNonNullElse(references, List.of()),
                schema);
    }

    SubjectVersion toVersion() {
        return new SubjectVersion(subject, version, id, toSchema());
    }

    boolean hasMetadataOrRules() {
        return metadata != null || ruleSet != null;
    }
}

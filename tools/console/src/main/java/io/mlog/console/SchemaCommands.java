package io.mlog.console;

import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.console.registry.SubjectVersion;
import java.util.List;
import java.util.Optional;

/**
 * Checks and registers a schema. The body is the schema's text, which only the registry parses. The
 * parameters are {@code subject}, {@code type}, and {@code references} with one reference per line.
 */
final class SchemaCommands {
    private SchemaCommands() {}

    /**
     * @param existing the version that already has this schema
     * @param latest empty for a new subject
     */
    record Verdict(
            Optional<Integer> existing,
            Optional<Integer> latest,
            String level,
            List<String> problems) {}

    record Registered(int id) {}

    static Verdict check(Visit visit, Query query) {
        Registry registry = new Registry(visit.admin().schemas());
        String subject = query.text("subject");
        Schema schema = schema(query);
        List<String> problems = registry.incompatibilities(subject, Optional.empty(), schema);
        return new Verdict(
                registry.find(subject, schema, false).map(SubjectVersion::version),
                registry.latest(subject).map(SubjectVersion::version),
                registry.level(Optional.of(subject)).name(),
                problems);
    }

    /** The registry repeats the check, because the subject may have changed in the meantime. */
    static Registered register(Visit visit, Query query) {
        return new Registered(
                new Registry(visit.admin().schemas())
                        .register(query.text("subject"), schema(query), false));
    }

    private static Schema schema(Query query) {
        try {
            return new Schema(
                    query.optional("type").orElse("AVRO"),
                    query.optional("references")
                            .orElse("")
                            .lines()
                            .map(Schema.Reference::parse)
                            .toList(),
                    query.request().text());
        } catch (IllegalArgumentException malformed) {
            throw Query.refusal("invalid reference: " + malformed.getMessage());
        }
    }
}

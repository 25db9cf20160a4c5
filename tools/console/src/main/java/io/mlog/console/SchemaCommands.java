package io.mlog.console;

import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.console.registry.SubjectVersion;
import java.util.List;
import java.util.Optional;

/**
 * Changes the registry. For a check or a registration, the body is the schema's text, which only
 * the registry parses. The parameters are {@code subject}, {@code type}, and {@code references}
 * with one reference per line.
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

    /** Without a {@code level}, the subject inherits it again. */
    static Registry.Level setCompatibility(Visit visit, Query query) {
        Registry registry = new Registry(visit.admin().schemas());
        String subject = query.text("subject");
        query.optional("level")
                .ifPresentOrElse(
                        level -> registry.setLevel(Optional.of(subject), level),
                        () -> registry.resetLevel(Optional.of(subject)));
        return registry.level(Optional.of(subject));
    }

    /** A soft delete, after which records with the version's schema can still be decoded. */
    static int deleteVersion(Visit visit, Query query) {
        return new Registry(visit.admin().schemas())
                .delete(
                        query.text("subject"),
                        NumberOrLatest.of(
                                (int)
                                        Query.parse(
                                                "version",
                                                query.text("version"),
                                                Integer.MAX_VALUE)),
                        false);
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

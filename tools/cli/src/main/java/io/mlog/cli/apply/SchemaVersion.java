package io.mlog.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.formats.Import;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.formats.avro.AvroSchema;
import io.mlog.formats.json.JsonSchema;
import io.mlog.formats.protobuf.ProtobufSchema;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A registered or planned version of a subject. The command parses and compares schemas itself,
 * because the registry cannot check a version whose predecessors or references are not registered
 * yet.
 */
final class SchemaVersion {
    static final String DEFAULT_CONTEXT = ":.:";

    private final String subject;
    private final Schema schema;
    private final Function<Schema.Reference, SchemaVersion> targets;

    /** 0 until the version is registered. */
    private int number;

    private @Nullable String fingerprint;

    SchemaVersion(
            String subject,
            int number,
            Schema schema,
            Function<Schema.Reference, SchemaVersion> targets) {
        this.subject = subject;
        this.number = number;
        this.schema = schema;
        this.targets = targets;
    }

    /**
     * The prefix that names a subject's context, such as {@code :.staging:}; empty if it has none.
     */
    static String contextOf(String subject) {
        if (!subject.startsWith(":.")) {
            return "";
        }
        int end = subject.indexOf(':', 1);
        return end < 0 ? subject : subject.substring(0, end + 1);
    }

    /**
     * The subject that a reference means. A name without a context is in the referrer's context.
     */
    static String targetOf(String referrer, Schema.Reference reference) {
        String name = reference.subject();
        if (name.startsWith(DEFAULT_CONTEXT)) {
            return name.substring(DEFAULT_CONTEXT.length());
        }
        return contextOf(name).isEmpty() ? contextOf(referrer) + name : name;
    }

    int number() {
        return number;
    }

    Schema schema() {
        return schema;
    }

    List<SchemaVersion> targets() {
        return schema.references().stream().map(targets).toList();
    }

    Stream<String> referencedSubjects() {
        return schema.references().stream().map(each -> targetOf(subject, each));
    }

    /** The schema with the registry's version numbers in its references. */
    Schema resolved() {
        return new Schema(
                schema.schemaType(),
                schema.references().stream()
                        .map(each ->
                                new Schema.Reference(
                                        each.name(), each.subject(), targets.apply(each).number))
                        .toList(),
                schema.schema());
    }

    /**
     * A hash of the schema and of all that it references. It ignores formatting and version
     * numbers.
     */
    String fingerprint() {
        if (fingerprint == null) {
            StringBuilder content = new StringBuilder(schema.schemaType() + "\n" + identity());
            for (Schema.Reference each : schema.references()) {
                content.append('\n')
                        .append(each.name())
                        .append('=')
                        .append(targets.apply(each).fingerprint());
            }
            try {
                byte[] hash =
                        MessageDigest.getInstance("SHA-256")
                                .digest(content.toString().getBytes(UTF_8));
                fingerprint = HexFormat.of().formatHex(hash, 0, 16);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java runtime has SHA-256", e);
            }
        }
        return fingerprint;
    }

    /** An imported schema may be one that mlog cannot parse. */
    private String identity() {
        try {
            return parse().identity();
        } catch (InvalidSchemaException e) {
            return schema.schema();
        }
    }

    void register(Registry registry) {
        registry.register(subject, resolved(), false);
        number = registry.find(subject, resolved(), false).orElseThrow().version();
    }

    /** Throws {@link InvalidSchemaException} if the registry would reject the schema. */
    ParsedSchema parse() {
        List<Import> imports = new ArrayList<>();
        collectImports(new HashSet<>(), imports);
        long bytes = schema.schema().getBytes(UTF_8).length;
        if (bytes > Limits.SCHEMA_BYTES
                || bytes + imports.stream().mapToLong(each -> each.text().length()).sum()
                        > Limits.BYTES_WITH_REFERENCES) {
            throw new InvalidSchemaException(
                    "a schema can have up to %d bytes, or %d with its references"
                            .formatted(Limits.SCHEMA_BYTES, Limits.BYTES_WITH_REFERENCES));
        }
        return switch (schema.schemaType()) {
            case "AVRO" -> AvroSchema.parse(schema.schema(), imports);
            case "PROTOBUF" -> ProtobufSchema.parse(schema.schema(), imports);
            default -> JsonSchema.parse(schema.schema(), imports);
        };
    }

    /**
     * The first reason why this version cannot follow the earlier ones at a compatibility level.
     */
    Optional<String> incompatibility(List<SchemaVersion> earlier, String level, boolean lenient) {
        if (level.equals("NONE") || earlier.isEmpty()) {
            return Optional.empty();
        }
        try {
            ParsedSchema own = parse();
            for (SchemaVersion each :
                    level.endsWith("_TRANSITIVE")
                            ? earlier.reversed()
                            : List.of(earlier.getLast())) {
                if (!each.schema.schemaType().equals(schema.schemaType())) {
                    return Optional.of(
                            "An earlier version has the type " + each.schema.schemaType() + ".");
                }
                ParsedSchema old = each.parse();
                List<Incompatibility> found = new ArrayList<>();
                if (!level.startsWith("FORWARD")) {
                    found.addAll(compare(own, old, true, lenient));
                }
                if (!level.startsWith("BACKWARD")) {
                    found.addAll(compare(old, own, false, lenient));
                }
                if (!found.isEmpty()) {
                    return Optional.of(
                            found.getFirst().problem().replaceFirst("\\.?$", ". ")
                                    + found.getFirst().fix());
                }
            }
            return Optional.empty();
        } catch (InvalidSchemaException e) {
            return Optional.of("A version cannot be compared: " + e.getMessage());
        }
    }

    private static List<Incompatibility> compare(
            ParsedSchema reader, ParsedSchema writer, boolean readerIsNew, boolean lenient) {
        return lenient && reader instanceof JsonSchema json
                ? json.problemsReadingLeniently(writer, readerIsNew)
                : reader.problemsReading(writer, readerIsNew);
    }

    private void collectImports(Set<String> names, List<Import> imports) {
        for (Schema.Reference reference : schema.references()) {
            if (names.add(reference.name())) {
                if (names.size() > Limits.REFERENCES) {
                    throw new InvalidSchemaException(
                            "it has more than "
                                    + Limits.REFERENCES
                                    + " references, including indirect ones");
                }
                SchemaVersion target = targets.apply(reference);
                if (!target.schema.schemaType().equals(schema.schemaType())) {
                    throw new InvalidSchemaException(
                            "the reference '%s' is not of type %s"
                                    .formatted(reference.name(), schema.schemaType()));
                }
                target.collectImports(names, imports);
                imports.add(new Import(reference.name(), target.schema.schema()));
            }
        }
    }
}

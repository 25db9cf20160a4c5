package io.mlog.schemas.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.protocol.Bytes;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The key of a record in the registry's topic, in the format of Confluent's registry.
 *
 * @param subject {@link Subject#GLOBAL} for a key without one
 * @param version 0 unless the type is {@code SCHEMA}
 */
public record LogKey(Type type, Subject subject, int version) implements Comparable<LogKey> {
    /** The values of {@code keytype} that have a meaning here. */
    public enum Type {
        SCHEMA,
        CONFIG,
        MODE,
        DELETE_SUBJECT,
        CLEAR_SUBJECT,
        NOOP
    }

    /** Other registries skip NOOP records, and a mirror copies this one with the schemas. */
    private static final String HIGHEST_ID = "__mlog_highest_id";

    private static final Comparator<LogKey> ORDER =
            Comparator.comparing(LogKey::type)
                    .thenComparing(LogKey::subject)
                    .thenComparingInt(LogKey::version);

    public static LogKey of(Subject subject, int version) {
        return new LogKey(Type.SCHEMA, subject, version);
    }

    public static LogKey of(Type type, Subject subject) {
        return new LogKey(type, subject, 0);
    }

    /** The key under which a context's highest ID survives hard deletes and compaction. */
    static LogKey ofHighestId(String context) {
        return of(Type.NOOP, new Subject(context, HIGHEST_ID));
    }

    /** Empty for a type that mlog does not use, such as {@code CONTEXT}. */
    static Optional<LogKey> read(JsonNode json) {
        if (!json.path("keytype").isTextual()) {
            throw new IllegalArgumentException("its key has no 'keytype'");
        }
        Subject subject = Subject.parse(json.path("subject").asText(""));
        int version = json.path("version").asInt();
        return Stream.of(Type.values())
                .filter(type -> type.name().equals(json.path("keytype").textValue()))
                .findFirst()
                .map(type -> new LogKey(type, subject, type == Type.SCHEMA ? version : 0));
    }

    @Override
    public int compareTo(LogKey other) {
        return ORDER.compare(this, other);
    }

    /** Compaction compares bytes, so the order of the fields is part of the format. */
    public Bytes bytes() {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("keytype", type.name());
        if (!subject.equals(Subject.GLOBAL)) {
            json.put("subject", subject.toString());
        }
        if (type == Type.SCHEMA) {
            json.put("version", version);
        }
        return Bytes.utf8(json.put("magic", type == Type.SCHEMA ? 1 : 0).toString());
    }
}

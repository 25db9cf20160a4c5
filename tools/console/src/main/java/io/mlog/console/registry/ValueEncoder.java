package io.mlog.console.registry;

import io.mlog.client.AdminClient;
import io.mlog.client.Schemas;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.NewRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Encodes the JSON values or keys of records with one schema. Null stays null. Thread-safe. */
public final class ValueEncoder {
    private final Schemas schemas;
    private final String topic;
    private final Optional<String> message;
    private final OptionalInt schemaId;
    private final boolean keys;

    /**
     * The encoded records, up to the first one that does not match the schema.
     *
     * @param problem why the next record does not match; empty if all are encoded
     */
    public record Result(List<NewRecord> records, Optional<String> problem) {}

    /**
     * Looks up the schema, so that all values get the same one.
     *
     * @param schema an ID, or the latest version of the subject {@code TOPIC-value}
     * @param message the name of a Protobuf message; empty for the first in the schema
     * @throws MlogException if the schema is not registered
     */
    public ValueEncoder(
            Schemas schemas, String topic, NumberOrLatest schema, Optional<String> message) {
        this(schemas, topic, schema, message, false);
    }

    private ValueEncoder(
            Schemas schemas,
            String topic,
            NumberOrLatest schema,
            Optional<String> message,
            boolean keys) {
        this.keys = keys;
        this.schemas = schemas;
        this.topic = topic;
        this.message = message;
        schemaId =
                OptionalInt.of(
                        schemas.encode(topic, schema.number(), message, List.of()).schemaId());
    }

    /** An encoder of keys, whose latest schema is that of the subject {@code TOPIC-key}. */
    public static ValueEncoder ofKeys(
            AdminClient admin, String topic, NumberOrLatest schema, Optional<String> message) {
        int id = schema.number().orElseGet(() -> latestKeyId(admin, topic));
        return new ValueEncoder(admin.schemas(), topic, NumberOrLatest.of(id), message, true);
    }

    private static int latestKeyId(AdminClient admin, String topic) {
        return TopicSubjects.latest(admin, topic, "-key")
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.RESOURCE_NOT_FOUND,
                                "the subject '%s' has no schema; add one with 'mlog schema register'"
                                        .formatted(topic + "-key")))
                .id();
    }

    /** Encodes the records in as few requests as possible. */
    public Result encode(List<NewRecord> records) {
        List<Bytes> documents =
                records.stream().map(this::document).filter(Objects::nonNull).toList();
        Iterator<EncodeValues.Encoded> values =
                schemas.encode(topic, schemaId, message, documents).values().iterator();
        List<NewRecord> encoded = new ArrayList<>();
        for (NewRecord record : records) {
            if (document(record) == null) {
                encoded.add(record);
                continue;
            }
            EncodeValues.Encoded value = values.next();
            if (value.bytes().isEmpty()) {
                return new Result(
                        encoded,
                        value.problem()
                                .map(problem ->
                                        keys
                                                ? "the key must be JSON that matches its schema: "
                                                        + problem
                                                : problem));
            }
            encoded.add(withEncoded(record, value.bytes().get()));
        }
        return new Result(encoded, Optional.empty());
    }

    private @Nullable Bytes document(NewRecord record) {
        return keys ? record.key() : record.value();
    }

    /** The bytes begin with their schema ID. Consumers would prefer an ID in a header to it. */
    private NewRecord withEncoded(NewRecord record, Bytes bytes) {
        String idHeader = keys ? DecodedRecord.KEY_HEADER : DecodedRecord.VALUE_HEADER;
        return new NewRecord(
                keys ? bytes : record.key(),
                keys ? record.value() : bytes,
                record.headers().stream().filter(header -> !header.key().equals(idHeader)).toList(),
                record.timestampMs());
    }
}

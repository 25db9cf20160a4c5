package io.mlog.console.registry;

import io.mlog.client.Schemas;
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

/** Encodes the JSON values of records with one schema. Tombstones stay as they are. Thread-safe. */
public final class ValueEncoder {
    private final Schemas schemas;
    private final String topic;
    private final Optional<String> message;
    private final OptionalInt schemaId;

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
        this.schemas = schemas;
        this.topic = topic;
        this.message = message;
        try {
            schemaId =
                    OptionalInt.of(
                            schemas.encode(topic, schema.number(), message, List.of()).schemaId());
        } catch (MlogException e) {
            throw Unavailable.explained(e);
        }
    }

    /** Encodes the records in as few requests as possible. */
    public Result encode(List<NewRecord> records) {
        List<Bytes> documents =
                records.stream().map(NewRecord::value).filter(Objects::nonNull).toList();
        Iterator<EncodeValues.Encoded> values =
                schemas.encode(topic, schemaId, message, documents).values().iterator();
        List<NewRecord> encoded = new ArrayList<>();
        for (NewRecord record : records) {
            if (record.value() == null) {
                encoded.add(record);
                continue;
            }
            EncodeValues.Encoded value = values.next();
            if (value.bytes().isEmpty()) {
                return new Result(encoded, value.problem());
            }
            encoded.add(withValue(record, value.bytes().get()));
        }
        return new Result(encoded, Optional.empty());
    }

    /** The value begins with its schema ID. Consumers would prefer an ID in a header to it. */
    private static NewRecord withValue(NewRecord record, Bytes value) {
        return new NewRecord(
                record.key(),
                value,
                record.headers().stream()
                        .filter(header -> !header.key().equals(DecodedRecord.VALUE_HEADER))
                        .toList(),
                record.timestampMs());
    }
}

package io.mlog.protocol;

import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The key and value of a record, decoded with their schemas. A part is empty if it carries no
 * schema ID.
 */
public record DecodedRecord(@RejectNull Optional<Part> key, @RejectNull Optional<Part> value) {
    /** The header that holds the GUID of the key's schema. */
    public static final String KEY_HEADER = "__key_schema_id";

    /** The header that holds the GUID of the value's schema. */
    public static final String VALUE_HEADER = "__value_schema_id";

    /** A record without schemas. */
    public static final DecodedRecord NONE = new DecodedRecord(Optional.empty(), Optional.empty());

    private static final int PREFIX_BYTES = 5;

    /**
     * A key or a value. Exactly one of {@code json} and {@code problem} is present.
     *
     * @param schemaId empty if the schema is unknown
     * @param json compact JSON on one line
     * @param problem why the bytes cannot be decoded
     * @param message the full name of the Protobuf message
     * @param reversible whether encoding {@code json} with the schema and message keeps the value;
     *     false if the JSON is truncated or has no schema, and from a broker of 0.4.0
     */
    public record Part(
            @RejectNull OptionalInt schemaId,
            @RejectNull Optional<String> json,
            @RejectNull Optional<String> problem,
            @RejectNull Optional<String> message,
            @OmitDefault boolean reversible) {
        /** A part that is only for display. */
        public Part(OptionalInt schemaId, Optional<String> json, Optional<String> problem) {
            this(schemaId, json, problem, Optional.empty(), false);
        }
    }

    /** Whether the key or value looks as if it had a schema ID, so that decoding may succeed. */
    public static boolean mayHaveSchema(FetchedRecord record) {
        return hasPrefix(record.key())
                || hasPrefix(record.value())
                || record.headers().stream()
                        .anyMatch(each ->
                                each.key().equals(KEY_HEADER) || each.key().equals(VALUE_HEADER));
    }

    private static boolean hasPrefix(@Nullable Bytes bytes) {
        return bytes != null
                && bytes.length() >= PREFIX_BYTES
                && bytes.array()[bytes.offset()] == 0;
    }

    /** Returns the record with JSON instead of the parts that were decoded. */
    public FetchedRecord applyTo(FetchedRecord record) {
        return new FetchedRecord(
                record.offset(),
                record.timestampMs(),
                key.flatMap(Part::json).map(Bytes::utf8).orElse(record.key()),
                value.flatMap(Part::json).map(Bytes::utf8).orElse(record.value()),
                record.headers());
    }
}

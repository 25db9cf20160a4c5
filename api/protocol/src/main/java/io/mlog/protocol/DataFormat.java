package io.mlog.protocol;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * How a search decodes a key or a value. Numbers are big-endian, as Kafka's serializers write them.
 */
public enum DataFormat {
    /** With the schema, if the filter decodes and the bytes have a schema ID. */
    AUTO,
    /** Not at all. */
    RAW,
    /** As a signed integer of 1, 2, 4 or 8 bytes. */
    INTEGER,
    /** As a floating-point number of 4 or 8 bytes. */
    FLOAT,
    /** As a UUID of 16 bytes. */
    UUID;

    @Codec
    static void write(JsonWriter out, DataFormat format) throws IOException {
        out.value(format.name());
    }

    @Codec
    static DataFormat read(JsonReader in) throws IOException {
        return in.oneOf(values(), DataFormat::name);
    }

    Optional<DecodedRecord.Part> decode(
            @Nullable Bytes bytes, Optional<DecodedRecord.Part> bySchema) {
        if (bytes == null) {
            return Optional.empty();
        }
        int length = bytes.length();
        return switch (this) {
            case AUTO -> bySchema;
            case RAW -> Optional.empty();
            case INTEGER ->
                    length <= Long.BYTES && Integer.bitCount(length) == 1
                            ? json(new BigInteger(bytes.toByteArray()).toString())
                            : mismatch("an integer has 1, 2, 4 or 8", length);
            case FLOAT ->
                    switch (length) {
                        case Float.BYTES -> number(bytes.asByteBuffer().getFloat());
                        case Double.BYTES -> number(bytes.asByteBuffer().getDouble());
                        default -> mismatch("a floating-point number has 4 or 8", length);
                    };
            case UUID ->
                    length == 16
                            ? uuid(bytes.asByteBuffer())
                            : mismatch("a binary UUID has 16", length);
        };
    }

    /** JSON has no numbers for NaN and the infinities. */
    private static Optional<DecodedRecord.Part> number(Number number) {
        return json(
                Double.isFinite(number.doubleValue()) ? number.toString() : "\"" + number + "\"");
    }

    private static Optional<DecodedRecord.Part> uuid(ByteBuffer bytes) {
        return json("\"" + new java.util.UUID(bytes.getLong(), bytes.getLong()) + "\"");
    }

    private static Optional<DecodedRecord.Part> json(String json) {
        return Optional.of(
                new DecodedRecord.Part(OptionalInt.empty(), Optional.of(json), Optional.empty()));
    }

    private static Optional<DecodedRecord.Part> mismatch(String rule, int length) {
        return Optional.of(
                new DecodedRecord.Part(
                        OptionalInt.empty(),
                        Optional.empty(),
                        Optional.of(rule + " bytes, not " + length)));
    }
}

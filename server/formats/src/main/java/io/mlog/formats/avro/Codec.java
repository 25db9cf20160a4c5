package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads and writes the values of one Avro type. Codecs are immutable once the compiler returns
 * them. Methods throw {@link io.mlog.formats.InvalidValueException} for a value that does not
 * match; {@code depth} counts the records, arrays and maps around the value.
 */
interface Codec {
    /** Checks a value and moves past it, without allocating. */
    void skip(ByteBuffer in, int depth);

    /** Checks a value and writes it as JSON. */
    void print(ByteBuffer in, Decoding out, int depth) throws IOException;

    /** Whether this type takes JSON of this kind, such as a string. It does not look inside. */
    boolean takes(JsonNode value);

    /** What the type takes, such as "a string". */
    String expected();

    /** Encodes a value that this type {@link #takes}. Callers use {@link Encoding#write}. */
    void encode(JsonNode value, Encoding out, int depth);

    /** Whether the type has one value only, which is encoded as no bytes. */
    default boolean isEmpty() {
        return false;
    }
}

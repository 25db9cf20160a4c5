package io.mlog.protocol;

import java.io.IOException;

/**
 * The common part of requests and responses: their name on the wire, and their encoding.
 *
 * <p>The build generates the codecs from the records. Each component is a JSON field of the same
 * name, written in the order of declaration. A {@code List} is an array, and a nested record is an
 * object. An optional is omitted when it is empty, and every other field is required. Unknown
 * fields are skipped. {@link Default}, {@link OmitDefault}, {@link NullIfEmpty}, {@link RejectNull}
 * and {@link Between} adjust a field, and {@link Codec} replaces the codec of a type.
 */
interface Message {
    /** The {@code type} field, such as {@code Produce} or {@code ProduceResponse}. */
    String type();

    /**
     * Writes every field but {@code id} and {@code type}; only the codecs of this package call it.
     */
    void writeFields(JsonWriter out) throws IOException;
}

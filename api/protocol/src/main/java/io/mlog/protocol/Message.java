package io.mlog.protocol;

import java.io.IOException;

/** The common part of requests and responses: their name on the wire, and their encoding. */
interface Message {
    /** The {@code type} field, such as {@code Produce} or {@code ProduceResponse}. */
    String type();

    /**
     * Writes every field but {@code id} and {@code type}; only the codecs of this package call it.
     */
    void writeFields(JsonWriter out) throws IOException;
}

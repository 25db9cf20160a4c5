package io.mlog.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.formats.ParsedSchema;
import io.mlog.protocol.Bytes;

/** Hashes by which two spellings of a schema are recognized, without keeping them parsed. */
public record Fingerprint(Bytes identity, Bytes normalized) {
    /** Of a stored text that cannot be parsed. It equals no valid schema's. */
    static final Fingerprint INVALID = new Fingerprint(Bytes.EMPTY, Bytes.EMPTY);

    public static Fingerprint of(ParsedSchema schema) {
        return new Fingerprint(hash(schema.identity()), hash(schema.normalized()));
    }

    private static Bytes hash(String text) {
        return Bytes.of(SchemaText.digest("SHA-256").digest(text.getBytes(UTF_8)));
    }

    public boolean matches(Fingerprint other, boolean normalize) {
        return identity.equals(other.identity)
                || (normalize && normalized.equals(other.normalized));
    }
}

package io.mlog.formats;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A valid schema with everything that it references. Immutable and thread-safe. No input makes a
 * method overflow the stack, allocate without a bound or run for long.
 *
 * <p>Methods that read a record take two buffers. {@code indexes} holds the message indexes of
 * Protobuf, which are read first; other formats ignore it. If the indexes precede the payload, both
 * are the same object. The methods may change the buffers' positions, but not their bytes. A buffer
 * may be direct or read-only.
 */
public interface ParsedSchema {
    /** The text that the registry stores and serves. Parsing it gives an equal schema. */
    String canonical();

    /** The text that is stored with {@code normalize=true}. */
    String normalized();

    /** Equal for two texts that get the same ID. */
    default String identity() {
        return canonical();
    }

    /** Equal for two texts that get the same ID with {@code normalize=true}. */
    default String normalizedIdentity() {
        return normalized();
    }

    /**
     * Indented text for people, with one declaration per line, so that versions compare by line.
     */
    String pretty();

    /** The text for {@code format=serialized}, if the format has one. */
    default Optional<String> serialized() {
        return Optional.empty();
    }

    /**
     * The text with the referenced types written out. Empty if the format has no such text, or if
     * that text exceeds a limit.
     */
    default Optional<String> resolved(boolean normalize) {
        return Optional.empty();
    }

    /**
     * The full names of the explicit map entries in {@link #canonical}. They change the message
     * indexes of Protobuf for Java clients, but are not part of {@link #identity}.
     */
    default Set<String> explicitMapEntries() {
        return Set.of();
    }

    /** An upper estimate of the heap that this object keeps. */
    long heapBytes();

    /**
     * Why a consumer with this schema could not read what a producer wrote with {@code writer},
     * which has the same format. Empty if it can; at most {@link Limits#PROBLEMS} entries.
     *
     * @param readerIsNew whether this schema is the proposed one; the fixes are changes to that one
     */
    List<Incompatibility> problemsReading(ParsedSchema writer, boolean readerIsNew);

    /** Why {@link #validate} cannot decide for this schema, such as an unsupported pattern. */
    default Optional<String> validationObstacle() {
        return Optional.empty();
    }

    /**
     * Checks a whole payload. The time is linear in the payload's size.
     *
     * @throws InvalidValueException if the payload does not match
     */
    void validate(ByteBuffer indexes, ByteBuffer payload);

    /**
     * As {@link #validate}, for a network thread. Returns false if deciding would take too long.
     */
    default boolean validateQuickly(ByteBuffer indexes, ByteBuffer payload) {
        validate(indexes, payload);
        return true;
    }

    /**
     * The full name of a record's Protobuf message, which {@link #fromJson} needs.
     *
     * @throws InvalidValueException if the indexes name no message
     */
    default Optional<String> messageName(ByteBuffer indexes, ByteBuffer payload) {
        return Optional.empty();
    }

    /**
     * Returns a payload as compact JSON in UTF-8, on one line. {@link #fromJson} turns that JSON
     * into the same value, or rejects it if the value violates the schema.
     *
     * @throws InvalidValueException if it cannot be read, or the JSON would exceed {@code maxBytes}
     */
    byte[] toJson(ByteBuffer indexes, ByteBuffer payload, int maxBytes);

    /**
     * Encodes a JSON document, such as a result of {@link #toJson}. The result begins with the
     * message indexes of Protobuf.
     *
     * @param message the name of a Protobuf message; empty for the first one
     * @throws InvalidValueException if the document does not match, or the result would exceed
     *     {@code maxBytes}
     */
    byte[] fromJson(byte[] json, Optional<String> message, int maxBytes);

    /**
     * A small JSON document that {@link #fromJson} accepts; empty if none is found.
     *
     * @throws InvalidValueException if the schema has no such Protobuf message
     */
    Optional<String> sample(Optional<String> message);
}

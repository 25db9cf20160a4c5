package io.mlog.protocol;

import io.mlog.model.MlogException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A record in the one-line JSON format that commands print and read: {@code
 * {"partition":0,"offset":5,"timestampMs":1764000000000,"key":"k","value":"text"}}. Unlike in
 * protocol messages, keys and values are plain text. Bytes that are not valid UTF-8 are
 * base64-encoded, in a field whose name ends in {@code Base64}. Unknown fields are rejected,
 * because a misspelled name would lose data. The fields that decoding adds are ignored, so that a
 * copy has the stored bytes.
 *
 * @param partition the source or target partition; empty if the line has none
 * @hidden For mlog's own modules.
 */
public record RecordLine(OptionalInt partition, NewRecord record) {
    /**
     * The fields that mlog prints about a record, but that are not part of it. Files from the
     * console of 0.4.0 contain {@code cells}.
     *
     * <p>For mlog's own modules; not part of the stable API.
     */
    public static final Set<String> OUTPUT_FIELDS =
            Set.of(
                    "offset",
                    "cells",
                    "decoded",
                    "decodedKey",
                    "decodeError",
                    "decodeKeyError",
                    "receipt",
                    "deliveryCount",
                    "lockDurationMs");

    /**
     * Reads a line.
     *
     * @return empty when the line is blank
     * @throws MlogException INVALID_REQUEST, naming the invalid field or position
     */
    public static Optional<RecordLine> read(Bytes line) {
        return RecordLineReader.read(line, false);
    }

    /**
     * Like {@link #read}, but also accepts the objects of {@code kcat -J} and {@code rpk topic
     * consume}. Their topic, broker and timestamp type are ignored.
     *
     * <p>For mlog's own modules; not part of the stable API.
     */
    public static Optional<RecordLine> readFromAnyTool(Bytes object) {
        return RecordLineReader.read(object, true);
    }
}

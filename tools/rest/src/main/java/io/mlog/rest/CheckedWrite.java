package io.mlog.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The conditions and the ID that a request's headers give its record.
 *
 * <p>A broker checks only one offset, or absence. Other conditions are evaluated here against a
 * lookup, and the record is then written on the condition that the key has not changed since.
 */
record CheckedWrite(Preconditions conditions, Optional<String> id) {
    static final CheckedWrite NONE = of(Map.of());

    private static final int MAX_ATTEMPTS = 20;

    /** No record has this offset. */
    private static final long NEVER = AppendHeaders.MAX_OFFSET;

    static CheckedWrite of(Map<String, String> headers) {
        List<String> ids =
                Stream.of("idempotency-key", "x-idempotency-key")
                        .flatMap(name -> Stream.ofNullable(headers.get(name)))
                        .map(CheckedWrite::id)
                        .distinct()
                        .toList();
        if (ids.size() > 1) {
            throw Problem.invalid("Idempotency-Key and X-Idempotency-Key differ: send only one");
        }
        return new CheckedWrite(Preconditions.of(headers), ids.stream().findFirst());
    }

    /** The header's draft requires a quoted string, but most clients send no quotes. */
    private static String id(String header) {
        // Each character of a header is a byte.
        String text = Bytes.of(header.getBytes(ISO_8859_1)).utf8().strip();
        if (text.contains("\ufffd")
                || (text.startsWith("\"") && !text.matches("\"(?:[^\"\\\\]|\\\\[\"\\\\])*+\""))) {
            throw Query.invalid("Idempotency-Key", text, "one string, such as \"payment-17\"");
        }
        return text.startsWith("\"")
                ? text.substring(1, text.length() - 1).replaceAll("\\\\(.)", "$1")
                : text;
    }

    boolean isEmpty() {
        return conditions.isEmpty() && id.isEmpty();
    }

    /**
     * Writes the record, or throws a problem.
     *
     * @param write appends a record with its headers
     * @param lookUp returns the offset of a key's last record; empty if the key is absent
     */
    <T> T run(NewRecord given, Function<NewRecord, T> write, Function<Bytes, OptionalLong> lookUp) {
        Bytes key = given.key();
        if (key == null) {
            throw Problem.invalid(
                    "a request with If-Match, If-None-Match or Idempotency-Key needs a key: set the parameter 'key' or 'key-field'");
        }
        NewRecord record = id.map(given::withId).orElse(given);
        if (conditions.isEmpty()) {
            return write.apply(record);
        }
        if (conditions.requireAbsence() || conditions.requiredOffset().isPresent()) {
            return write.apply(expecting(record, conditions.requiredOffset()));
        }
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            OptionalLong current = lookUp.apply(key);
            boolean met = conditions.areMet(current);
            try {
                // The broker checks the ID first, so it still recognizes a repeated request.
                return write.apply(met ? expecting(record, current) : record.ifOffset(NEVER));
            } catch (Problem problem) {
                if (problem.code() != ErrorCode.CONDITION_FAILED) {
                    throw problem;
                }
                if (!met) {
                    throw conditions.failure(current).with("stored", List.of());
                }
            }
        }
        throw Problem.busy("other writers keep changing the key, so nothing was stored; try again");
    }

    private static NewRecord expecting(NewRecord record, OptionalLong offset) {
        return offset.isPresent() ? record.ifOffset(offset.getAsLong()) : record.ifAbsent();
    }
}

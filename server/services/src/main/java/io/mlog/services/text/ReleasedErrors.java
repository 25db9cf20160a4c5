package io.mlog.services.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The only place that recognizes mlog's own errors by their wording. These errors have no code or
 * field on the wire, and released brokers and clients match the same words, so the words must not
 * change. Give a new error a code instead.
 */
public final class ReleasedErrors {

    private ReleasedErrors() {}

    /** The first invalid record of a rejected batch, counted from 0. */
    public record InvalidRecord(int index, String reason) {
        private static final Pattern WORDING = Pattern.compile("\\brecord (\\d{1,9}): ");
    }

    /** Whether a record was not decoded because the broker's schema registry is off. */
    public static boolean isRegistryOff(String problem) {
        return problem.contains("schema-registry=off");
    }

    /** The record that the message of an INVALID_RECORD or INVALID_TIMESTAMP error names. */
    public static Optional<InvalidRecord> invalidRecord(String message) {
        Matcher named = InvalidRecord.WORDING.matcher(message);
        return named.find()
                ? Optional.of(
                        new InvalidRecord(
                                Integer.parseInt(named.group(1)), message.substring(named.end())))
                : Optional.empty();
    }
}

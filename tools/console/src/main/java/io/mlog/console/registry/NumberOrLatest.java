package io.mlog.console.registry;

import java.util.OptionalInt;

/**
 * A version or a schema ID that a user has chosen.
 *
 * @param number empty for the latest version
 */
public record NumberOrLatest(OptionalInt number) {
    /** The latest version. */
    public static final NumberOrLatest LATEST = new NumberOrLatest(OptionalInt.empty());

    /** Exactly this version or ID. */
    public static NumberOrLatest of(int number) {
        return new NumberOrLatest(OptionalInt.of(number));
    }

    /**
     * Reads {@code latest} or a number.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static NumberOrLatest parse(String text) {
        String word = text.strip();
        if (word.equalsIgnoreCase("latest")) {
            return LATEST;
        }
        long number = word.matches("[0-9]{1,10}") ? Long.parseLong(word) : 0;
        if (number < 1 || number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "'%s' is neither 'latest' nor a number from 1 to %d"
                            .formatted(text, Integer.MAX_VALUE));
        }
        return of((int) number);
    }

    /** As in a path of the REST API. */
    @Override
    public String toString() {
        return number.isPresent() ? Integer.toString(number.getAsInt()) : "latest";
    }
}

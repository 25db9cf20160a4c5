package io.mlog.kafka.transactions;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/**
 * A client's pattern for transactional ids, in RE2's syntax. RE2 matches in linear time but
 * compiles whatever it is given, so what would be dear to compile is refused by its looks.
 * Immutable.
 */
final class IdPattern {
    private static final int MAX_CHARS = 500;
    private static final int MAX_INSTRUCTIONS = 1_000;

    /** For an estimate that is never too low, and often far too high. */
    private static final int MAX_ESTIMATE = 50_000;

    /**
     * A counted repetition; the first group is there when it may repeat more than one character.
     */
    private static final Pattern COUNTED =
            Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d{1,9}),?\\}");

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]|\\\\[xpP]");

    private final Pattern pattern;

    /**
     * Compiles it.
     *
     * @throws PatternSyntaxException when it is malformed or too large
     */
    IdPattern(String text) {
        if (text.length() > MAX_CHARS || estimate(text) > MAX_ESTIMATE) {
            throw new PatternSyntaxException("too large");
        }
        // The library looks for ever for the other cases of letters that are younger than its
        // tables.
        if (IGNORES_CASE.matcher(text).find() && BEYOND_ASCII.matcher(text).find()) {
            throw new PatternSyntaxException(
                    "case-insensitive matching is supported only for ASCII");
        }
        pattern = Pattern.compile(text);
        if (pattern.programSize() > MAX_INSTRUCTIONS) {
            throw new PatternSyntaxException("too large");
        }
    }

    /** Whether the whole id matches. */
    boolean matches(String id) {
        return pattern.matches(id);
    }

    /** Its size with the repetitions written out. */
    private static long estimate(String text) {
        long size = text.length();
        Matcher counted = COUNTED.matcher(text);
        while (size <= MAX_ESTIMATE && counted.find()) {
            long times = Math.max(1, Long.parseLong(counted.group(2)));
            size = counted.group(1) == null ? size + times : size * times;
        }
        return size;
    }
}

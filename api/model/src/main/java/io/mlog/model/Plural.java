package io.mlog.model;

/**
 * Counts in messages, such as {@code 1 record} and {@code 12 records}.
 *
 * @hidden For mlog's own modules.
 */
public final class Plural {
    private Plural() {}

    /** The number and a noun whose plural adds an s. */
    public static String of(long count, String noun) {
        return of(count, noun, noun + "s");
    }

    /** The number and the matching words, as in {@code of(n, "replica is", "replicas are")}. */
    public static String of(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}

package io.mlog.config;

/**
 * Quotes around a value. A shell takes them away; files of variables for containers, YAML lists of
 * arguments and the configuration file leave them where they are.
 */
final class Quotes {
    private Quotes() {}

    /** The text between two equal quotes at its ends; the same text when there are none. */
    static String without(String text) {
        int last = text.length() - 1;
        if (last < 1 || text.charAt(0) != text.charAt(last)) {
            return text;
        }
        char quote = text.charAt(0);
        boolean around = (quote == '"' || quote == '\'') && text.indexOf(quote, 1) == last;
        return around ? text.substring(1, last).strip() : text;
    }
}

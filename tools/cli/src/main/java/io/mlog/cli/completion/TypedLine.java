package io.mlog.cli.completion;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A shell's command line up to the cursor, without its quoting. Nothing in it is executed.
 *
 * @param words the finished words, including the program's name
 * @param current the start of the word at the cursor
 * @param quote the quote that is open at the cursor, or a space
 * @param escaping whether the line ends in a backslash that will escape the next character
 */
record TypedLine(List<String> words, String current, char quote, boolean escaping) {
    private static final char UNQUOTED = ' ';
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\w+|\\{\\w+})");

    /** Expands {@code ~/} and exported variables, which often name a client file or a broker. */
    static TypedLine of(String line, Map<String, String> environment) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        Matcher variable = VARIABLE.matcher(line);
        char quote = UNQUOTED;
        boolean escaping = false;
        int wordStart = 0;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            if (escaping) {
                word.append(next);
                escaping = false;
            } else if (quote != UNQUOTED && next == quote) {
                quote = UNQUOTED;
            } else if (quote == '\'') {
                word.append(next);
            } else if (next == '\\') {
                escaping = true;
            } else if (variable.region(i, line.length()).lookingAt()) {
                word.append(
                        environment.getOrDefault(
                                variable.group().replaceAll("\\W", ""), variable.group()));
                i = variable.end() - 1;
            } else if (quote == '"') {
                word.append(next);
            } else if (next == '\'' || next == '"') {
                quote = next;
            } else if (Character.isWhitespace(next)) {
                if (i > wordStart) {
                    words.add(word.toString());
                }
                word.setLength(0);
                wordStart = i + 1;
            } else if (i == wordStart && line.startsWith("~/", i)) {
                word.append(environment.getOrDefault("HOME", "~"));
            } else {
                word.append(next);
            }
        }
        return new TypedLine(words, word.toString(), quote, escaping);
    }

    /** What bash must append to get this word; empty if nothing can follow a final backslash. */
    Optional<String> restOf(String word) {
        String rest = word.substring(current.length());
        String quoted =
                switch (quote) {
                    case '\'' -> rest.replace("'", "'\\''");
                    case '"' -> rest.replaceAll("[$`\"\\\\]", "\\\\$0").replace("!", "\"\\!\"");
                    default -> rest.replaceAll("[\\p{Punct} &&[^-._/]]", "\\\\$0");
                };
        // Readline closes the quote, unless the word already ends in that character.
        if (quote != UNQUOTED && quoted.endsWith(String.valueOf(quote))) {
            quoted += quote;
        }
        if (escaping) {
            return quoted.startsWith("\\") ? Optional.of(quoted.substring(1)) : Optional.empty();
        }
        return Optional.of(quoted);
    }
}

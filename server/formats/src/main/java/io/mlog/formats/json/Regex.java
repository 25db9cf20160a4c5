package io.mlog.formats.json;

import io.mlog.services.text.BoundedPattern;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A pattern of a schema, compiled by RE2/J if possible. Equal if the text is. Immutable. */
final class Regex implements Comparable<Regex> {
    private static final int MAX_CHARS = 2_000;

    /** Enough for {@code .{1,1000}}, the largest count that RE2 accepts. */
    private static final int MAX_INSTRUCTIONS = 2_500;

    /** ECMA-262's white space. In RE2, {@code \s} matches only ASCII. */
    private static final String SPACES =
            "\t-\r \u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff";

    private static final String EVERYTHING = "\\x00-\\x{10ffff}";

    final String text;
    private final @Nullable BoundedPattern compiled;
    private final int instructionsPerChar;

    /** A pattern that cannot be matched. */
    Regex(String text) {
        this(text, null, 0);
    }

    private Regex(String text, @Nullable BoundedPattern compiled, int instructionsPerChar) {
        this.text = text;
        this.compiled = compiled;
        this.instructionsPerChar = instructionsPerChar;
    }

    /**
     * Compiles a pattern in ECMA-262's syntax.
     *
     * @throws IllegalArgumentException if RE2 does not support it, or it is too large
     */
    static Regex compile(String text) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException("too large");
        }
        BoundedPattern compiled =
                new BoundedPattern(translated(text), 2 * MAX_CHARS, MAX_INSTRUCTIONS);
        // In the common ^[a-z]{1,255}$ only a few of the many instructions are active at a time.
        boolean oneRun = text.matches("\\^(\\.|\\\\[a-zA-Z]|\\[[^\\[\\]]++])\\{[0-9,]++}\\$?");
        return new Regex(text, compiled, oneRun ? 8 : compiled.instructions());
    }

    boolean isUsable() {
        return compiled != null;
    }

    /** Its share of a schema's limit. A Unicode class is one instruction with a large table. */
    int size() {
        int classes = text.split("\\\\[pP]", -1).length - 1;
        return compiled == null ? 0 : compiled.instructions() + text.length() / 4 + 50 * classes;
    }

    /** The steps that matching takes at most. */
    long steps(String input) {
        return 4 + (input.length() + 1L) * (instructionsPerChar + 4) / 4;
    }

    /** What {@link #steps} grows by with each character. */
    int stepsPerChar() {
        return instructionsPerChar / 4 + 2;
    }

    boolean occursIn(String input) {
        return Objects.requireNonNull(compiled).occursIn(input);
    }

    /** Rewrites what RE2 spells differently. */
    private static String translated(String text) {
        StringBuilder out = new StringBuilder();
        boolean inClass = false;
        int at = 0;
        while (at < text.length()) {
            char next = text.charAt(at);
            if (next == '\\' && at + 1 < text.length()) {
                at = translateEscape(text, at + 1, inClass, out);
            } else if (!inClass && text.startsWith("[^]", at)) {
                out.append('[').append(EVERYTHING).append(']');
                at += 3;
            } else if (!inClass && text.startsWith("[]", at)) {
                out.append("[^").append(EVERYTHING).append(']');
                at += 2;
            } else {
                out.append(inClass && next == '[' ? "\\[" : String.valueOf(next));
                inClass = next == '[' || (inClass && next != ']');
                at++;
            }
        }
        return out.toString();
    }

    /** Translates the escape whose letter is at {@code at}, and returns the position after it. */
    private static int translateEscape(String text, int at, boolean inClass, StringBuilder out) {
        char letter = text.charAt(at);
        if (letter == 'u' && text.startsWith("{", at + 1)) {
            out.append("\\x");
        } else if (letter == 'u' && codeUnit(text, at + 1) >= 0) {
            char high = (char) codeUnit(text, at + 1);
            int low = text.startsWith("\\u", at + 5) ? codeUnit(text, at + 7) : -1;
            boolean pair = low >= 0 && Character.isSurrogatePair(high, (char) low);
            appendCodePoint(pair ? Character.toCodePoint(high, (char) low) : high, out);
            return at + (pair ? 11 : 5);
        } else if (letter == 'c' && at + 1 < text.length()) {
            appendCodePoint(text.charAt(at + 1) % 32, out);
            return at + 2;
        } else if (letter == 'b' && inClass) {
            appendCodePoint('\b', out);
        } else if (letter == 's') {
            out.append(inClass ? SPACES : "[" + SPACES + "]");
        } else if (letter == 'S' && !inClass) {
            out.append("[^" + SPACES + "]");
        } else if ((letter == 'p' || letter == 'P') && text.indexOf('}', at) > 0) {
            int end = text.indexOf('}', at) + 1;
            out.append('\\')
                    .append(
                            text.substring(at, end)
                                    .replaceFirst("\\{(Script|sc|General_Category|gc)=", "{")
                                    .replace("{Letter}", "{L}")
                                    .replace("{Number}", "{N}"));
            return end;
        } else {
            out.append('\\').append(letter);
        }
        return at + 1;
    }

    private static int codeUnit(String text, int at) {
        String digits = text.substring(at, Math.min(text.length(), at + 4));
        return digits.matches("\\p{XDigit}{4}") ? Integer.parseInt(digits, 16) : -1;
    }

    private static void appendCodePoint(int codePoint, StringBuilder out) {
        out.append("\\x{").append(Integer.toHexString(codePoint)).append('}');
    }

    @Override
    public int compareTo(Regex other) {
        return text.compareTo(other.text);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Regex regex && text.equals(regex.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}

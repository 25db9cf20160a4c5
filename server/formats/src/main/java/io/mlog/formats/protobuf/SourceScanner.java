package io.mlog.formats.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import io.mlog.protocol.UnicodeText;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares .proto text for {@link SourceParser}, which recurses without a limit. It checks nesting
 * and sizes, and rewrites what Wire would read slowly or differently from protoc:
 *
 * <ul>
 *   <li>Comments become spaces, because Wire joins them in quadratic time.
 *   <li>Octal and hexadecimal numbers become decimal, and an exponent loses its plus sign.
 *   <li>A string gets one character for each of its bytes, so that text and escaped bytes can mix.
 * </ul>
 */
final class SourceScanner {
    private static final int OPTIONS_OF_A_FIELD = 1_000;
    private static final Pattern NOT_DECIMAL =
            Pattern.compile("(-?)0(?:[xX](\\p{XDigit}+)|([0-7]+))");
    private static final Pattern UNICODE_ESCAPE =
            Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|U(00(?:0\\p{XDigit}|10)\\p{XDigit}{4}))");

    /** An open bracket. Each dot in the name of an option is a level of nesting too. */
    private record Block(int depth, int scopeChars) {}

    private final String text;
    private final SchemaBudget budget;
    private final StringBuilder out;
    private final Deque<Block> enclosing = new ArrayDeque<>();
    private Block block = new Block(0, 0);
    private int at;
    private String lastWord = "";
    private int dots;
    private int assignments;

    private SourceScanner(String text, SchemaBudget budget) {
        this.text = text;
        this.budget = budget;
        this.out = new StringBuilder(text.length());
    }

    static String prepare(String text, SchemaBudget budget) {
        SourceScanner scanner = new SourceScanner(text, budget);
        while (scanner.at < text.length()) {
            scanner.token(text.charAt(scanner.at));
        }
        return scanner.out.toString();
    }

    private void token(char c) {
        if (text.startsWith("//", at)) {
            int end = text.indexOf('\n', at);
            blankUntil(end < 0 ? text.length() : end);
        } else if (text.startsWith("/*", at)) {
            int end = text.indexOf("*/", at + 2);
            if (end < 0) {
                throw error("the comment is not closed");
            }
            blankUntil(end + 2);
        } else if (c == '\f' || c == 0x0b || (c == UnicodeText.MARK && at == 0)) {
            blankUntil(at + 1);
        } else if (c == '"' || c == '\'') {
            string(c);
        } else if (inWord(c)) {
            word();
        } else {
            punctuation(c);
            out.append(c);
            at++;
        }
    }

    private void blankUntil(int end) {
        for (; at < end; at++) {
            out.append(text.charAt(at) == '\n' ? '\n' : ' ');
        }
    }

    private static boolean inWord(char c) {
        return (c < 0x80 && Character.isLetterOrDigit(c)) || c == '_' || c == '-' || c == '.';
    }

    private static boolean isNumber(String word) {
        return !word.isEmpty() && (word.charAt(0) == '-' || Character.isDigit(word.charAt(0)));
    }

    private void word() {
        int start = at;
        while (at < text.length() && (inWord(text.charAt(at)) || atSignOfExponent())) {
            at++;
        }
        String word = text.substring(start, at);
        if (word.length() > SchemaBudget.NAME_CHARS + 1) {
            throw SchemaBudget.nameTooLong(word);
        }
        budget.tokens(1);
        lastWord = word;
        if (isNumber(word) || word.indexOf('+') > 0) {
            out.append(decimal(word));
            while (word.equals("-") && text.startsWith(" ", at)) {
                at++;
            }
            return;
        }
        for (int dot = word.indexOf('.'); dot >= 0; dot = word.indexOf('.', dot + 1)) {
            if (++dots > SchemaBudget.NAME_CHARS) {
                throw tooDeep();
            }
        }
        out.append(word);
    }

    private boolean atSignOfExponent() {
        return text.charAt(at) == '+' && Character.toLowerCase(text.charAt(at - 1)) == 'e';
    }

    private static String decimal(String number) {
        Matcher digits = NOT_DECIMAL.matcher(number);
        if (!digits.matches()) {
            return number.replace("+", "");
        }
        return digits.group(1)
                + (digits.group(2) != null
                        ? new BigInteger(digits.group(2), 16)
                        : new BigInteger(digits.group(3), 8));
    }

    private void string(char quote) {
        budget.tokens(1);
        out.append(text.charAt(at++));
        while (at < text.length() && text.charAt(at) != quote && text.charAt(at) != '\n') {
            int c = text.codePointAt(at);
            if (c == '\\') {
                escape();
            } else if (c < 0x80) {
                out.append(text.charAt(at++));
            } else {
                appendBytes(c);
                at += Character.charCount(c);
            }
        }
        if (at == text.length() || text.charAt(at) != quote) {
            throw error("the string is not closed");
        }
        out.append(text.charAt(at++));
    }

    private void escape() {
        char kind = at + 1 < text.length() ? text.charAt(at + 1) : '\n';
        if ("abfnrtv\\?'\"xX01234567".indexOf(kind) >= 0) {
            out.append('\\').append(kind);
            at += 2;
            return;
        }
        int c = unicodeEscape();
        if (c <= 0xffff && Character.isHighSurrogate((char) c)) {
            c = Character.toCodePoint((char) c, (char) unicodeEscape());
        }
        if (!Character.isValidCodePoint(c)) {
            throw error("the string has an invalid escape sequence");
        }
        appendBytes(c);
    }

    private int unicodeEscape() {
        Matcher escape = UNICODE_ESCAPE.matcher(text).region(at, text.length());
        if (!escape.lookingAt()) {
            throw error("the string has an invalid escape sequence");
        }
        at = escape.end();
        return Integer.parseInt(escape.group(escape.group(1) != null ? 1 : 2), 16);
    }

    private void appendBytes(int codePoint) {
        for (byte b : Character.toString(codePoint).getBytes(UTF_8)) {
            if (b < 0) {
                out.append((char) (b & 0xff));
            } else {
                out.append("\\").append(b >> 6).append(b >> 3 & 7).append(b & 7);
            }
        }
    }

    private void punctuation(char c) {
        switch (c) {
            case '{', '[', '<' -> open(c);
            case '}', ']', '>' -> block = enclosing.isEmpty() ? block : enclosing.pop();
            case ';' -> assignments = 0;
            case '=' -> {
                if (++assignments > OPTIONS_OF_A_FIELD) {
                    throw error("a declaration has more than " + OPTIONS_OF_A_FIELD + " options");
                }
            }
            case ' ', '\t', '\r', '\n', '(', ')', ',', ':' -> {}
            default -> throw error("unexpected character U+%04X".formatted(text.codePointAt(at)));
        }
        if ("{};=,".indexOf(c) >= 0) {
            dots = 0;
            lastWord = "";
        }
    }

    private void open(char bracket) {
        budget.tokens(1);
        if (bracket == '{' && enclosing.isEmpty()) {
            budget.topLevelBlock();
        }
        enclosing.push(block);
        block = new Block(block.depth() + 1 + dots, block.scopeChars() + lastWord.length());
        if (block.depth() > Limits.DEPTH) {
            throw tooDeep();
        }
        if (block.scopeChars() > 4 * SchemaBudget.NAME_CHARS) {
            throw SchemaBudget.nameTooLong(lastWord);
        }
    }

    private InvalidSchemaException tooDeep() {
        return error("the schema is nested more than " + Limits.DEPTH + " levels deep");
    }

    private InvalidSchemaException error(String reason) {
        long line = 1 + text.chars().limit(at).filter(c -> c == '\n').count();
        int column = at - text.lastIndexOf('\n', at - 1);
        return new InvalidSchemaException(
                "%s (line %d, column %d)".formatted(reason, line, column));
    }
}

package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns a filter expression into a predicate. Each condition reads a record once, so the limit on
 * conditions bounds the cost of the predicate.
 *
 * <pre>{@code
 * or        = and { "or" and }
 * and       = operand { "and" operand }
 * operand   = "not" operand | "(" or ")" | FIELD [ "not" ] condition
 * condition = "exists" | ( "=" | "!=" | "<" | "<=" | ">" | ">=" | "contains" ) LITERAL
 * }</pre>
 */
final class FilterParser {
    private static final int MAX_CONDITIONS = 32;
    private static final int MAX_DEPTH = 32;

    /** Chat programs and phones replace straight quotes with typographic ones. */
    private static final String OPENING_QUOTES = "\"'`“‘";

    private static final String CLOSING_QUOTES = "\"'`”’";
    private static final Pattern SPACE = Pattern.compile("(?U)\\s*");
    private static final Pattern SYMBOL = Pattern.compile("[()]|&+|\\|+|!?[=<>~]+|!");
    private static final Pattern WORD = Pattern.compile("(?U)[^\\s()&|!=<>~\"]+");

    private enum Kind {
        WORD,
        QUOTED,
        SYMBOL,
        END
    }

    private record Token(Kind kind, String text, int start, int end) {
        boolean is(String... spellings) {
            return kind != Kind.QUOTED && Stream.of(spellings).anyMatch(text::equalsIgnoreCase);
        }
    }

    private final String source;
    private Token next;
    private int conditions;

    private FilterParser(String source) {
        this.source = source;
        this.next = tokenAt(0);
    }

    /** Throws an {@link MlogException} with the position of the first mistake. */
    static Predicate<FetchedRecord> parse(String expression) {
        FilterParser parser = new FilterParser(expression);
        Predicate<FetchedRecord> filter = parser.or(0);
        if (parser.next.kind != Kind.END) {
            throw parser.expected("'and' or 'or' (quote text that has spaces or symbols)");
        }
        return filter;
    }

    private Predicate<FetchedRecord> or(int depth) {
        Predicate<FetchedRecord> any = and(depth);
        while (skip("or", "||")) {
            any = any.or(and(depth));
        }
        return any;
    }

    private Predicate<FetchedRecord> and(int depth) {
        Predicate<FetchedRecord> all = operand(depth);
        while (skip("and", "&&")) {
            all = all.and(operand(depth));
        }
        return all;
    }

    private Predicate<FetchedRecord> operand(int depth) {
        if (depth > MAX_DEPTH) {
            throw invalid(next.start, "at most " + MAX_DEPTH + " levels of nesting are allowed");
        }
        if (skip("not", "!")) {
            return operand(depth + 1).negate();
        }
        if (skip("(")) {
            Predicate<FetchedRecord> inner = or(depth + 1);
            if (!skip(")")) {
                throw expected("'and', 'or' or ')'");
            }
            return inner;
        }
        if (++conditions > MAX_CONDITIONS) {
            throw invalid(next.start, "at most " + MAX_CONDITIONS + " conditions are allowed");
        }
        RecordField field = RecordField.named(text("a field, such as ship.city").text);
        return skip("not") ? condition(field).negate() : condition(field);
    }

    private Predicate<FetchedRecord> condition(RecordField field) {
        if (skip("exists")) {
            return field::exists;
        }
        if (skip("contains")) {
            if (next.text.isEmpty()) {
                throw expected("the text to find");
            }
            TextMatcher wanted = new TextMatcher(text("the text to find").text);
            return record -> field.anyText(record, wanted::isIn);
        }
        if (skip("=", "==")) {
            return equality(field);
        }
        if (skip("!=", "<>")) {
            return equality(field).negate();
        }
        IntPredicate order =
                switch (next.kind == Kind.SYMBOL ? next.text : "") {
                    case "<" -> sign -> sign < 0;
                    case "<=" -> sign -> sign <= 0;
                    case ">" -> sign -> sign > 0;
                    case ">=" -> sign -> sign >= 0;
                    default -> throw expected("=, !=, <, <=, >, >=, 'contains' or 'exists'");
                };
        take();
        if (next.is("null")) {
            throw expected("a number or text");
        }
        return comparison(field, order, true);
    }

    private Predicate<FetchedRecord> equality(RecordField field) {
        return skip("null") ? field::isNull : comparison(field, sign -> sign == 0, false);
    }

    private Predicate<FetchedRecord> comparison(
            RecordField field, IntPredicate order, boolean ordered) {
        Token literal = text("a value");
        if (literal.kind == Kind.WORD && Comparison.isMalformedNumber(literal.text, ordered)) {
            throw invalid(
                    literal.start,
                    "'%s' is not a valid number: write it without separators or units, such as 1000 or 0.5, or quote it to compare text"
                            .formatted(literal.text));
        }
        Predicate<Bytes> test = Comparison.with(literal.text, literal.kind == Kind.QUOTED, order);
        return record -> field.anyText(record, test);
    }

    private Token text(String description) {
        if (next.kind != Kind.WORD && next.kind != Kind.QUOTED) {
            throw expected(description);
        }
        return take();
    }

    private boolean skip(String... spellings) {
        boolean found = next.is(spellings);
        if (found) {
            take();
        }
        return found;
    }

    private Token take() {
        Token taken = next;
        next = tokenAt(taken.end);
        return taken;
    }

    private Token tokenAt(int position) {
        int start = endOf(SPACE, position);
        if (start == source.length()) {
            return new Token(Kind.END, "", start, start);
        }
        int quote = OPENING_QUOTES.indexOf(source.charAt(start));
        if (quote >= 0) {
            return quoted(start, CLOSING_QUOTES.charAt(quote));
        }
        boolean isWord = endOf(SYMBOL, start) == start;
        int end = endOf(isWord ? WORD : SYMBOL, start);
        return new Token(
                isWord ? Kind.WORD : Kind.SYMBOL, source.substring(start, end), start, end);
    }

    private int endOf(Pattern pattern, int start) {
        Matcher matcher = pattern.matcher(source).region(start, source.length());
        return matcher.lookingAt() ? matcher.end() : start;
    }

    /** A backslash escapes only the closing quote and another backslash. */
    private Token quoted(int start, char closing) {
        StringBuilder text = new StringBuilder();
        for (int i = start + 1; i < source.length(); i++) {
            if (source.charAt(i) == closing) {
                return new Token(Kind.QUOTED, text.toString(), start, i + 1);
            }
            if (source.startsWith("\\" + closing, i) || source.startsWith("\\\\", i)) {
                i++;
            }
            text.append(source.charAt(i));
        }
        throw invalid(start, "the quote is not closed");
    }

    private MlogException expected(String what) {
        String found =
                next.kind == Kind.END ? "the end" : "'" + next.text.replaceAll("\\p{C}", "?") + "'";
        return invalid(next.start, "expected " + what + ", but found " + found);
    }

    private static MlogException invalid(int position, String problem) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "invalid filter at character " + (position + 1) + ": " + problem);
    }
}

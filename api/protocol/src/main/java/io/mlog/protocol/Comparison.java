package io.mlog.protocol;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Compares the text of a field with a literal of a filter expression. */
final class Comparison {
    /** Parsing a number takes quadratic time. */
    private static final int MAX_NUMBER_CHARS = 400;

    private static final Pattern NUMBER =
            Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d{1,4})?");

    /** A number with thousands separators or a decimal comma. */
    private static final Pattern GROUPED =
            Pattern.compile(
                    "[-+]?(\\d{1,3}([,_'’]\\d{3})++([.,]\\d++)?|(\\d{1,3}(\\.\\d{3})++|\\d++),\\d*+)");

    /**
     * Any digits with separators, a currency, a unit or an exponent, and hexadecimal numbers.
     * Dates, times and versions such as 1.2.3 are not included.
     */
    private static final Pattern QUANTITY =
            Pattern.compile(
                    "(?U)(?!\\d++(?=.*\\.\\d{1,2}\\b)(\\.\\d++){2,}+$)[-+−–]?\\p{Sc}?"
                            + "(0[xX]\\p{XDigit}++|-?\\.?\\d[\\d,._'’]*+([eE][-+]?\\d++|[%°]?\\p{L}{0,3}|\\p{Sc}))");

    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d.*");

    private Comparison() {}

    /**
     * Whether an unquoted literal looks like a number, but would be compared as text.
     *
     * @param ordered whether the operator orders values; an equality may test an ID such as 12ab
     */
    static boolean isMalformedNumber(String literal, boolean ordered) {
        return number(Bytes.utf8(literal)) == null
                && (GROUPED.matcher(literal).matches()
                        || (ordered && QUANTITY.matcher(literal).matches()));
    }

    /**
     * An unquoted number is compared exactly with numbers. They may be in strings, as Protobuf's
     * 64-bit integers are. Other literals are compared with text, by code point.
     *
     * @param order tests the result of comparing the field with the literal
     */
    static Predicate<Bytes> with(String literal, boolean quoted, IntPredicate order) {
        Bytes wanted = Bytes.utf8(literal);
        BigDecimal number = quoted ? null : number(wanted);
        if (number != null) {
            return text -> {
                BigDecimal found = number(text);
                return found != null && order.test(found.compareTo(number));
            };
        }
        if (!quoted && literal.matches("(?i)true|false")) {
            return text ->
                    text.length() <= "false".length()
                            && order.test(text.utf8().compareToIgnoreCase(literal));
        }
        Predicate<Bytes> asText =
                text ->
                        order.test(
                                Arrays.compareUnsigned(
                                        text.array(),
                                        text.offset(),
                                        text.offset() + text.length(),
                                        wanted.array(),
                                        0,
                                        wanted.length()));
        // The digits of a time in milliseconds have no order relative to a date.
        return !quoted && DATE.matcher(literal).matches()
                ? asText.and(text -> number(text) == null)
                : asText;
    }

    private static @Nullable BigDecimal number(Bytes bytes) {
        String text = bytes.length() <= MAX_NUMBER_CHARS ? bytes.utf8().strip() : "";
        return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
    }
}

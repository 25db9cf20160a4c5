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

    private Comparison() {}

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
        return text ->
                order.test(
                        Arrays.compareUnsigned(
                                text.array(),
                                text.offset(),
                                text.offset() + text.length(),
                                wanted.array(),
                                0,
                                wanted.length()));
    }

    private static @Nullable BigDecimal number(Bytes bytes) {
        String text = bytes.length() <= MAX_NUMBER_CHARS ? bytes.utf8().strip() : "";
        return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
    }
}

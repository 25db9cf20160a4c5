package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Equality and arithmetic of JSON values, at a cost that does not depend on their exponents. */
final class Values {
    /** Exact arithmetic takes time and memory in proportion to the exponent. */
    static final int MAX_EXPONENT = 1_000;

    private static final int MAX_SHOWN_CHARS = 80;

    private Values() {}

    /**
     * A text that is equal for equal values, such as 1 and 1.0. Unlike a set of trees, a hash set
     * of strings stays fast when hash codes collide.
     */
    static String key(JsonNode value, Budget budget) {
        StringBuilder key = new StringBuilder();
        append(value, key, budget);
        budget.spend(key.length() / 16);
        return key.toString();
    }

    private static void append(JsonNode value, StringBuilder key, Budget budget) {
        budget.spend(2);
        if (value.isObject()) {
            key.append('{');
            budget.spend(4L * value.size());
            for (var field : sorted(value).entrySet()) {
                key.append(field.getKey().length()).append('"').append(field.getKey());
                append(field.getValue(), key, budget);
            }
            key.append('}');
        } else if (value.isArray()) {
            key.append('[');
            value.forEach(item -> append(item, key, budget));
            key.append(']');
        } else if (value.isNumber()) {
            BigDecimal number = value.decimalValue();
            budget.spend(number.precision() / 2);
            String digits = number.unscaledValue().toString();
            int zeros = trailingZeros(digits);
            key.append(digits, 0, digits.length() - zeros).append('e');
            key.append(number.signum() == 0 ? 0 : (long) zeros - number.scale());
        } else if (value.isTextual()) {
            key.append(value.textValue().length()).append('"').append(value.textValue());
        } else {
            key.append(value.asText());
        }
        key.append(',');
    }

    static Map<String, JsonNode> sorted(JsonNode object) {
        Map<String, JsonNode> fields = new TreeMap<>();
        object.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
        return fields;
    }

    static boolean isInteger(BigDecimal number) {
        return number.scale() <= 0
                || number.signum() == 0
                || trailingZeros(number.unscaledValue().toString()) >= number.scale();
    }

    private static int trailingZeros(String digits) {
        int end = digits.length();
        while (end > 0 && digits.charAt(end - 1) == '0') {
            end--;
        }
        return digits.length() - end;
    }

    static boolean hasHugeExponent(BigDecimal number) {
        return Math.abs((long) number.scale()) > MAX_EXPONENT;
    }

    /** The steps that arithmetic with a number takes, beyond those for a small one. */
    static int steps(BigDecimal number) {
        int digits = number.precision() + Math.abs(number.scale());
        return digits < 20 ? 0 : digits;
    }

    /** Neither number may have a huge exponent. */
    static boolean isMultiple(BigDecimal number, BigDecimal divisor) {
        int scale = Math.max(number.scale(), divisor.scale());
        return number.setScale(scale)
                        .unscaledValue()
                        .remainder(divisor.setScale(scale).unscaledValue())
                        .signum()
                == 0;
    }

    /** A short description for a message. */
    static String shown(JsonNode value) {
        if (value.isContainerNode()) {
            return value.isArray() ? "an array" : "an object";
        }
        return value.isTextual() ? quoted(value.textValue()) : shortened(value.asText());
    }

    /** The first values of a list. */
    static String shown(Collection<JsonNode> values) {
        return values.stream().limit(5).map(Values::shown).collect(Collectors.joining(", "))
                + (values.size() > 5 ? ", …" : "");
    }

    static String quoted(String text) {
        return '"' + shortened(text) + '"';
    }

    /** The start of a user's text, without control characters. */
    static String shortened(String text) {
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < Math.min(text.length(), MAX_SHOWN_CHARS); i++) {
            shown.append(Character.isISOControl(text.charAt(i)) ? '?' : text.charAt(i));
        }
        return text.length() > MAX_SHOWN_CHARS ? shown + "…" : shown.toString();
    }
}

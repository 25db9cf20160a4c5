package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.ENUM;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FLOAT;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.mlog.formats.InvalidValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * The values of numeric fields, each held in a {@code long}: an integer or enum number as itself, a
 * bool as 0 or 1, a float or double as its bits. Zero is the default of every type.
 */
final class Numbers {
    private static final int MAX_CHARS = 1_000;
    private static final int MAX_INTEGER_CHARS = 64;
    private static final Pattern DECIMAL =
            Pattern.compile("-?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d{1,4})?");

    private Numbers() {}

    static long decode(Field field, long bits) {
        return switch (field.type) {
            case INT32, SFIXED32, ENUM, FLOAT -> (int) bits;
            case UINT32, FIXED32 -> bits & 0xffffffffL;
            case SINT32 -> CodedInputStream.decodeZigZag32((int) bits);
            case SINT64 -> CodedInputStream.decodeZigZag64(bits);
            case BOOL -> bits == 0 ? 0 : 1;
            default -> bits;
        };
    }

    /** The value as JSON spells it, without quotes. */
    static String text(Field field, long value) {
        return switch (field.type) {
            case FLOAT -> Float.toString(Float.intBitsToFloat((int) value));
            case DOUBLE -> Double.toString(Double.longBitsToDouble(value));
            case UINT64, FIXED64 -> Long.toUnsignedString(value);
            case BOOL -> value == 0 ? "false" : "true";
            case ENUM -> {
                var known = field.descriptor.getEnumType().findValueByNumber((int) value);
                yield known == null ? Long.toString(value) : known.getName();
            }
            default -> Long.toString(value);
        };
    }

    /** The value as .proto text spells it. */
    static String source(Field field, long value) {
        return field.type == ENUM ? text(field, value) : source(text(field, value));
    }

    static String source(String number) {
        return number.replace("Infinity", "inf").replace("NaN", "nan");
    }

    /** Reads the spelling of JSON or of .proto text. */
    static long parse(Field field, String text) {
        return switch (field.type) {
            case FLOAT, DOUBLE -> floatingPoint(field, text);
            case BOOL -> {
                if (!text.equals("true") && !text.equals("false")) {
                    throw mismatch(field, text);
                }
                yield text.equals("true") ? 1 : 0;
            }
            case ENUM -> enumNumber(field, text);
            case UINT32, FIXED32 -> integer(field, text, Integer.SIZE, false);
            case UINT64, FIXED64 -> integer(field, text, Long.SIZE, false);
            case INT64, SINT64, SFIXED64 -> integer(field, text, Long.SIZE, true);
            default -> integer(field, text, Integer.SIZE, true);
        };
    }

    private static long enumNumber(Field field, String text) {
        EnumValueDescriptor named = field.descriptor.getEnumType().findValueByName(text);
        if (named != null) {
            return named.getNumber();
        }
        long number = integer(field, text, Integer.SIZE, true);
        if (field.closedEnum
                && field.descriptor.getEnumType().findValueByNumber((int) number) == null) {
            throw mismatch(field, text);
        }
        return number;
    }

    private static long integer(Field field, String text, int bits, boolean signed) {
        if (isShortNatural(text)) {
            return Integer.parseInt(text);
        }
        if (text.length() > MAX_INTEGER_CHARS || !DECIMAL.matcher(text).matches()) {
            throw mismatch(field, text);
        }
        // The scale is checked first, because a large exponent is expensive to expand.
        BigDecimal decimal = new BigDecimal(text).stripTrailingZeros();
        if (decimal.scale() > 0 || decimal.scale() < -MAX_INTEGER_CHARS) {
            throw mismatch(field, text);
        }
        BigInteger value = decimal.toBigInteger();
        if (signed ? value.bitLength() >= bits : value.signum() < 0 || value.bitLength() > bits) {
            throw outOfRange(field, text);
        }
        return value.longValue();
    }

    private static boolean isShortNatural(String text) {
        boolean digits = !text.isEmpty() && text.length() <= 9;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return digits;
    }

    private static long floatingPoint(Field field, String text) {
        String number =
                switch (text) {
                    case "inf", "Infinity" -> "Infinity";
                    case "-inf", "-Infinity" -> "-Infinity";
                    case "nan", "NaN" -> "NaN";
                    default -> {
                        if (text.length() > MAX_CHARS || !DECIMAL.matcher(text).matches()) {
                            throw mismatch(field, text);
                        }
                        yield text;
                    }
                };
        double value = field.type == FLOAT ? Float.parseFloat(number) : Double.parseDouble(number);
        if (Double.isInfinite(value) && !number.endsWith("Infinity")) {
            throw outOfRange(field, text);
        }
        return field.type == FLOAT
                ? Float.floatToIntBits((float) value)
                : Double.doubleToLongBits(value);
    }

    private static InvalidValueException outOfRange(Field field, String text) {
        return new InvalidValueException("", text + " is out of range for " + field.typeName());
    }

    private static InvalidValueException mismatch(Field field, String text) {
        return new InvalidValueException(
                "",
                "expected %s, but found '%s'"
                        .formatted(field.typeName(), Literals.shortened(text)));
    }
}

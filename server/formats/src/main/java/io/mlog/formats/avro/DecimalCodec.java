package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The logical type decimal: a JSON number with all its digits. Input may also be a string. */
record DecimalCodec(BytesCodec bytes, int precision, int scale) implements Codec {
    /** Converting between binary and decimal takes more than linear time. */
    private static final int MAX_DIGITS = 400;

    private static final int MAX_BYTES = 200;

    /** A decimal with an extreme scale or size is shown as its bytes. */
    static Codec of(BytesCodec bytes, int precision, int scale) {
        return scale > MAX_DIGITS || bytes.size() > MAX_BYTES
                ? bytes
                : new DecimalCodec(bytes, Math.min(precision, MAX_DIGITS), scale);
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        bytes.skip(in, depth);
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        byte[] unscaled = bytes.read(in);
        if (unscaled.length > MAX_BYTES) {
            throw Binary.invalid("the decimal is longer than " + MAX_BYTES + " bytes");
        }
        BigInteger digits = unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled);
        out.writeNumber(new BigDecimal(digits, scale).toPlainString());
    }

    @Override
    public boolean takes(JsonNode value) {
        return value.isNumber() || value.isTextual();
    }

    @Override
    public String expected() {
        return "a decimal with at most "
                + (precision - scale)
                + " digits before the point and "
                + scale
                + " after it";
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        if (out.inDefault() && value.isTextual()) {
            bytes.encode(value, out, depth);
            return;
        }
        BigDecimal number = scaled(number(value, out), value, out);
        out.converted(
                out.countsConversions()
                        && (value.isTextual() || !number.toPlainString().equals(value.asText())));
        byte[] unscaled = number.unscaledValue().toByteArray();
        var extended = new byte[Math.max(unscaled.length, bytes.size())];
        Arrays.fill(extended, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(unscaled, 0, extended, extended.length - unscaled.length, unscaled.length);
        bytes.write(extended, out);
    }

    private BigDecimal number(JsonNode value, Encoding out) {
        String text = value.asText();
        try {
            if (text.length() <= 2 * MAX_DIGITS + 3) {
                out.spend((text.length() + scale / 4) / 2);
                return new BigDecimal(text);
            }
        } catch (NumberFormatException e) {
            out.spend(Encoding.FAILURE_STEPS);
        }
        throw JsonValues.expected(expected(), value);
    }

    private BigDecimal scaled(BigDecimal number, JsonNode value, Encoding out) {
        if (number.signum() == 0) {
            return BigDecimal.valueOf(0, scale);
        }
        // The exponent is checked first, because scaling 1e999999999 would compute all its digits.
        long integerDigits = (long) number.precision() - number.scale();
        try {
            if (integerDigits <= precision - scale && integerDigits > -scale) {
                return number.setScale(scale, RoundingMode.UNNECESSARY);
            }
        } catch (ArithmeticException e) {
            out.spend(Encoding.FAILURE_STEPS);
        }
        throw JsonValues.expected(expected(), value);
    }
}

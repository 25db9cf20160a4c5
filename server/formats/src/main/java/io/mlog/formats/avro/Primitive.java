package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Set;

/** The primitive types except bytes. NaN and the infinities are strings in JSON. */
enum Primitive implements Codec {
    NULL("null"),
    BOOLEAN("true or false"),
    INT("an int"),
    LONG("a long"),
    FLOAT("a float"),
    DOUBLE("a double"),
    STRING("a string");

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private final String expected;

    Primitive(String expected) {
        this.expected = expected;
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        switch (this) {
            case NULL -> {}
            case BOOLEAN -> Binary.readBoolean(in);
            case INT -> Binary.readInt(in);
            case LONG -> Binary.readLong(in);
            case FLOAT -> Binary.readFloat(in);
            case DOUBLE -> Binary.readDouble(in);
            case STRING -> Binary.skipString(in);
        }
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        switch (this) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(Binary.readBoolean(in));
            case INT -> out.writeNumber(Binary.readInt(in));
            case LONG -> out.writeNumber(Binary.readLong(in));
            case FLOAT -> out.writeNumber(Binary.readFloat(in));
            case DOUBLE -> out.writeNumber(Binary.readDouble(in));
            case STRING -> {
                byte[] text = Binary.readString(in);
                out.writeUTF8String(text, 0, text.length);
            }
        }
    }

    @Override
    public boolean takes(JsonNode value) {
        return switch (this) {
            case NULL -> value.isNull();
            case BOOLEAN -> value.isBoolean();
            case INT, LONG -> value.isNumber();
            case FLOAT, DOUBLE ->
                    value.isNumber() || (value.isTextual() && NOT_FINITE.contains(value.asText()));
            case STRING -> value.isTextual();
        };
    }

    @Override
    public String expected() {
        return expected;
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        switch (this) {
            case NULL -> {}
            case BOOLEAN -> out.bytes().write(value.asBoolean() ? 1 : 0);
            case INT, LONG -> {
                out.converted(!value.isIntegralNumber());
                out.writeLong(integer(value, out));
            }
            case FLOAT, DOUBLE -> encodeFloating(value, out);
            case STRING -> out.writeString(value.asText());
        }
    }

    /** Takes any whole number, also one that is written as 1.0 or 1e3. */
    private long integer(JsonNode value, Encoding out) {
        try {
            if (value.isLong() || isAboutWhole(value, out)) {
                long number =
                        value.isLong() ? value.longValue() : value.decimalValue().longValueExact();
                if (this == LONG || number == (int) number) {
                    return number;
                }
            }
        } catch (ArithmeticException e) {
            out.spend(Encoding.FAILURE_STEPS);
        }
        throw JsonValues.expected(expected, value);
    }

    /** Spares a union of a long and a double an exception for each fraction. */
    private static boolean isAboutWhole(JsonNode value, Encoding out) {
        String text = value.asText();
        out.spend(text.length());
        return Double.parseDouble(text) % 1 == 0;
    }

    private void encodeFloating(JsonNode value, Encoding out) {
        String text = value.asText();
        out.spend(text.length() / 2);
        double number = this == FLOAT ? Float.parseFloat(text) : Double.parseDouble(text);
        if (!Double.isFinite(number) && !NOT_FINITE.contains(text)) {
            throw JsonValues.expected(expected, value);
        }
        if (out.countsConversions() && Double.isFinite(number)) {
            String printed =
                    this == FLOAT ? Float.toString((float) number) : Double.toString(number);
            out.converted(!printed.equals(text));
            out.converted(new BigDecimal(printed).compareTo(value.decimalValue()) != 0);
        }
        if (this == FLOAT) {
            out.writeLittleEndian(Float.floatToIntBits((float) number), Float.BYTES);
        } else {
            out.writeLittleEndian(Double.doubleToLongBits(number), Double.BYTES);
        }
    }

    @Override
    public boolean isEmpty() {
        return this == NULL;
    }
}

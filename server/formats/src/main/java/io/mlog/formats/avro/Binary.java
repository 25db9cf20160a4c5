package io.mlog.formats.avro;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads the elements of Avro's binary encoding. Each length is checked before it is used. */
final class Binary {
    private static final long HIGH_BITS = 0x8080808080808080L;

    private Binary() {}

    static InvalidValueException invalid(String reason) {
        return new InvalidValueException("", reason);
    }

    /** Returns the depth inside a record, an array or a map. */
    static int deeper(int depth) {
        if (depth >= Limits.DEPTH) {
            throw invalid("the value is nested more than " + Limits.DEPTH + " levels deep");
        }
        return depth + 1;
    }

    static void require(ByteBuffer in, int bytes) {
        if (in.remaining() < bytes) {
            throw invalid("the data ends too early");
        }
    }

    static long readLong(ByteBuffer in) {
        return varint(in, Long.SIZE, "a long");
    }

    static int readInt(ByteBuffer in) {
        return (int) varint(in, Integer.SIZE, "an int");
    }

    private static long varint(ByteBuffer in, int bits, String type) {
        long zigzag = 0;
        for (int shift = 0; ; shift += 7) {
            require(in, 1);
            int next = in.get() & 0xFF;
            if (bits - shift < 7 && next >>> (bits - shift) != 0) {
                throw invalid("the number is too large for " + type);
            }
            zigzag |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
    }

    static int readIndex(ByteBuffer in, int count, String of) {
        int index = readInt(in);
        if (index < 0 || index >= count) {
            throw invalid(
                    "the "
                            + of
                            + " index is "
                            + index
                            + ", but must be below "
                            + count
                            + " and not negative");
        }
        return index;
    }

    static boolean readBoolean(ByteBuffer in) {
        require(in, 1);
        int value = in.get() & 0xFF;
        if (value > 1) {
            throw invalid("a boolean must be 0 or 1, but is " + value);
        }
        return value == 1;
    }

    static float readFloat(ByteBuffer in) {
        require(in, Float.BYTES);
        int bits = in.getInt();
        return Float.intBitsToFloat(
                in.order() == ByteOrder.BIG_ENDIAN ? Integer.reverseBytes(bits) : bits);
    }

    static double readDouble(ByteBuffer in) {
        require(in, Double.BYTES);
        long bits = in.getLong();
        return Double.longBitsToDouble(
                in.order() == ByteOrder.BIG_ENDIAN ? Long.reverseBytes(bits) : bits);
    }

    /** Reads a number of bytes that must follow. */
    static int readLength(ByteBuffer in) {
        long length = readLong(in);
        if (length < 0 || length > in.remaining()) {
            throw invalid(
                    "the length is "
                            + length
                            + ", but the data has "
                            + in.remaining()
                            + " more bytes");
        }
        return (int) length;
    }

    /** Returns the string's length in bytes. */
    static int skipString(ByteBuffer in) {
        int length = readLength(in);
        int at = in.position();
        int end = at + length;
        while (at < end) {
            if (end - at >= Long.BYTES && (in.getLong(at) & HIGH_BITS) == 0) {
                at += Long.BYTES;
            } else {
                at += in.get(at) >= 0 ? 1 : sequenceLength(in, at, end);
            }
        }
        in.position(end);
        return length;
    }

    /** Returns checked UTF-8. */
    static byte[] readString(ByteBuffer in) {
        var text = new byte[skipString(in)];
        in.get(in.position() - text.length, text);
        return text;
    }

    /** Rejects overlong forms, surrogates and code points above U+10FFFF, as RFC 3629 does. */
    private static int sequenceLength(ByteBuffer in, int at, int end) {
        int lead = in.get(at) & 0xFF;
        int length = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
        int lowest = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80;
        int highest = lead == 0xED ? 0x9F : lead == 0xF4 ? 0x8F : 0xBF;
        boolean valid = lead >= 0xC2 && lead <= 0xF4 && length <= end - at;
        for (int i = 1; valid && i < length; i++) {
            int next = in.get(at + i) & 0xFF;
            valid = next >= lowest && next <= highest;
            lowest = 0x80;
            highest = 0xBF;
        }
        if (!valid) {
            throw invalid("the string is not valid UTF-8");
        }
        return length;
    }
}

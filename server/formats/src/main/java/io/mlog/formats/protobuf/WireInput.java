package io.mlog.formats.protobuf;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A cursor over bytes in Protobuf's wire format. It does not change the buffer. */
final class WireInput {
    private final ByteBuffer bytes;
    int position;
    int limit;

    WireInput(ByteBuffer bytes) {
        this.bytes = bytes;
        this.position = bytes.position();
        this.limit = bytes.limit();
    }

    static void requireDepth(int depth) {
        if (depth > Limits.DEPTH) {
            throw malformed("the message is nested more than " + Limits.DEPTH + " levels deep");
        }
    }

    static InvalidValueException malformed(String reason) {
        return new InvalidValueException("", reason);
    }

    boolean hasMore() {
        return position < limit;
    }

    long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes.get(advance(1));
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed("a varint is longer than 10 bytes");
    }

    /** The field number, shifted left by three bits, and the wire type. */
    int tag() {
        long tag = varint();
        if (tag >>> 3 == 0 || tag >>> 3 > Field.MAX_NUMBER) {
            throw malformed("the field number " + (tag >>> 3) + " is invalid");
        }
        return (int) tag;
    }

    int length() {
        long length = varint();
        if (length < 0 || length > limit - position) {
            throw malformed(
                    "the length is %s, but only %d bytes follow"
                            .formatted(Long.toUnsignedString(length), limit - position));
        }
        return (int) length;
    }

    /** Limits the cursor to the length-delimited value that follows. Returns the previous limit. */
    int enter() {
        int length = length();
        int outerLimit = limit;
        limit = position + length;
        return outerLimit;
    }

    /** Reads a varint or a value of fixed size. */
    long bits(int wireType) {
        boolean reverse = bytes.order() == ByteOrder.BIG_ENDIAN;
        if (wireType == WIRETYPE_FIXED32) {
            int value = bytes.getInt(advance(Integer.BYTES));
            return reverse ? Integer.reverseBytes(value) : value;
        }
        if (wireType == WIRETYPE_FIXED64) {
            long value = bytes.getLong(advance(Long.BYTES));
            return reverse ? Long.reverseBytes(value) : value;
        }
        return varint();
    }

    byte[] lengthDelimited() {
        byte[] value = new byte[length()];
        bytes.get(advance(value.length), value);
        return value;
    }

    /** The bytes from an earlier position to the cursor. */
    byte[] since(int start) {
        byte[] read = new byte[position - start];
        bytes.get(start, read);
        return read;
    }

    void skip(int tag, int depth) {
        switch (tag & 7) {
            case WIRETYPE_VARINT, WIRETYPE_FIXED32, WIRETYPE_FIXED64 -> bits(tag & 7);
            case WIRETYPE_LENGTH_DELIMITED -> advance(length());
            case WIRETYPE_START_GROUP -> {
                requireDepth(depth + 1);
                int end = (tag & ~7) | WIRETYPE_END_GROUP;
                for (int inner = tag(); inner != end; inner = tag()) {
                    skip(inner, depth + 1);
                }
            }
            default ->
                    throw malformed(
                            "field number "
                                    + (tag >>> 3)
                                    + " has the invalid wire type "
                                    + (tag & 7));
        }
    }

    /** Skips a length-delimited value, which must be UTF-8. */
    void skipString() {
        int length = length();
        int end = position + length;
        while (position < end) {
            if (end - position >= Long.BYTES
                    && (bytes.getLong(position) & 0x8080808080808080L) == 0) {
                position += Long.BYTES;
            } else if (bytes.get(position) >= 0) {
                position++;
            } else if (!skipMultibyteCharacter(end)) {
                throw malformed("the string is not valid UTF-8");
            }
        }
    }

    private boolean skipMultibyteCharacter(int end) {
        int first = bytes.get(position) & 0xff;
        int size = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
        if (first < 0xc2 || first > 0xf4 || end - position < size) {
            return false;
        }
        int codePoint = first & (0x7f >> size);
        for (int i = 1; i < size; i++) {
            int next = bytes.get(position + i);
            if ((next & 0xc0) != 0x80) {
                return false;
            }
            codePoint = codePoint << 6 | (next & 0x3f);
        }
        position += size;
        return switch (size) {
            case 3 -> codePoint >= 0x800 && !Character.isSurrogate((char) codePoint);
            case 4 -> Character.isSupplementaryCodePoint(codePoint);
            default -> true;
        };
    }

    private int advance(int count) {
        if (count > limit - position) {
            throw malformed("the data ends in the middle of a value");
        }
        position += count;
        return position - count;
    }
}

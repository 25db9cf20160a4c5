package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.SINT32;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.SINT64;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.mlog.formats.InvalidValueException;
import java.util.Arrays;
import java.util.Collection;

/** A buffer of limited size for Protobuf's wire format. A length is filled in after its value. */
final class WireOutput {
    private final int maxBytes;
    private byte[] bytes = new byte[64];
    private int size;

    /** A part of the output. */
    record Span(int start, int end) {}

    WireOutput(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    int size() {
        return size;
    }

    void truncate(int newSize) {
        size = newSize;
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    void tag(int number, int wireType) {
        varint((long) number << 3 | wireType);
    }

    void varint(long value) {
        reserve(CodedOutputStream.computeUInt64SizeNoTag(value));
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
    }

    /** Writes a value in the form of {@link Numbers}, without a tag. */
    void number(Field field, long value) {
        if (field.wireType == WireFormat.WIRETYPE_VARINT) {
            boolean zigzag = field.type == SINT32 || field.type == SINT64;
            varint(zigzag ? CodedOutputStream.encodeZigZag64(value) : value);
            return;
        }
        int count = field.wireType == WireFormat.WIRETYPE_FIXED32 ? Integer.BYTES : Long.BYTES;
        reserve(count);
        for (int i = 0; i < count; i++) {
            bytes[size++] = (byte) (value >>> (8 * i));
        }
    }

    void bytes(Field field, byte[] value) {
        tag(field.number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        varint(value.length);
        append(value);
    }

    /** Writes bytes that are already in the wire format. */
    void append(byte[] encoded) {
        reserve(encoded.length);
        System.arraycopy(encoded, 0, bytes, size, encoded.length);
        size += encoded.length;
    }

    /** Starts a message, a group or a packed list. The result is for {@link #close}. */
    int open(Field field) {
        if (field.type == GROUP) {
            tag(field.number, WireFormat.WIRETYPE_START_GROUP);
        } else {
            tag(field.number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            varint(0);
        }
        return size;
    }

    void close(Field field, int start) {
        if (field.type == GROUP) {
            tag(field.number, WireFormat.WIRETYPE_END_GROUP);
            return;
        }
        int length = size - start;
        int shift = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
        if (shift > 0) {
            reserve(shift);
            System.arraycopy(bytes, start, bytes, start + shift, length);
        }
        size = start - 1;
        varint(length);
        size += length;
    }

    /** Rewrites everything after {@code start} as these spans, which must cover it. */
    void reorder(int start, Collection<Span> spans) {
        byte[] copy = Arrays.copyOfRange(bytes, start, size);
        int at = start;
        for (Span span : spans) {
            System.arraycopy(copy, span.start() - start, bytes, at, span.end() - span.start());
            at += span.end() - span.start();
        }
    }

    private void reserve(int count) {
        if (count > maxBytes - size) {
            throw InvalidValueException.tooLarge(
                    "the encoded value exceeds " + maxBytes + " bytes");
        }
        if (count > bytes.length - size) {
            bytes =
                    Arrays.copyOf(
                            bytes,
                            (int) Math.min(maxBytes, Math.max(2L * size, (long) size + count)));
        }
    }
}

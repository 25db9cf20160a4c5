package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/**
 * A byte sequence with value equality, used for record keys and values.
 *
 * <p>The array is not copied, so the caller must not modify it afterwards.
 */
public final class Bytes {
    /** The empty byte sequence. */
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private final byte[] array;
    private final int offset;
    private final int length;

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /** All bytes of {@code array}, not copied. */
    public static Bytes of(byte[] array) {
        return new Bytes(array, 0, array.length);
    }

    /**
     * {@code length} bytes of {@code array} from {@code offset} on, not copied.
     *
     * @throws IndexOutOfBoundsException when the array does not have them
     */
    public static Bytes of(byte[] array, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, array.length);
        return new Bytes(array, offset, length);
    }

    /** The text in UTF-8. */
    public static Bytes utf8(String text) {
        return of(text.getBytes(UTF_8));
    }

    /** Number of bytes. */
    public int length() {
        return length;
    }

    /** The backing array, in which the bytes start at {@link #offset}. Do not modify it. */
    public byte[] array() {
        return array;
    }

    /** Index of the first byte in {@link #array}. */
    public int offset() {
        return offset;
    }

    /** A copy. */
    public byte[] toByteArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /** A read-only view. */
    public ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
    }

    /** The bytes as UTF-8 text; invalid bytes become U+FFFD. */
    public String utf8() {
        return new String(array, offset, length, UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that
                && Arrays.equals(
                        array,
                        offset,
                        offset + length,
                        that.array,
                        that.offset,
                        that.offset + that.length);
    }

    @Override
    public int hashCode() {
        return asByteBuffer().hashCode();
    }

    /** The text when it is short, otherwise the length. */
    @Override
    public String toString() {
        return length <= 64 ? "'" + utf8() + "'" : length + " bytes";
    }
}

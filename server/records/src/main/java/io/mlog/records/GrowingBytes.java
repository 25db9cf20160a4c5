package io.mlog.records;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Bytes that grow up to a limit. Not thread-safe; the array is replaced when it grows, so read it
 * again after each {@link #reserve}.
 */
final class GrowingBytes extends OutputStream {
    private final int initialBytes;
    private final Room room;
    private byte[] array;
    private int size;

    GrowingBytes(int initialBytes) {
        this(initialBytes, Room.UNSHARED);
    }

    /** Memory beyond {@code initialBytes} is taken from {@code room}, whose owner releases it. */
    GrowingBytes(int initialBytes, Room room) {
        this.room = room;
        this.initialBytes = initialBytes;
        this.array = new byte[initialBytes];
    }

    byte[] array() {
        return array;
    }

    int size() {
        return size;
    }

    /** Sets the size to {@code newSize}, which must have been reserved. */
    void size(int newSize) {
        size = newSize;
    }

    /**
     * Makes room for {@code more} bytes after the size; doubles the array at least when it has to
     * grow.
     */
    void reserve(int more) {
        long needed = (long) size + more;
        if (needed > array.length) {
            int length = (int) Math.max(needed, Math.min(2L * array.length, 1 << 30));
            int before = array.length > initialBytes ? array.length : 0;
            room.take(length);
            array = Arrays.copyOf(array, length);
            room.giveBack(before);
        }
    }

    /** Removes all bytes; releases the memory when it has grown beyond {@code keepBytes}. */
    void clear(int keepBytes) {
        size = 0;
        if (array.length > Math.max(keepBytes, initialBytes)) {
            array = new byte[initialBytes];
        }
    }

    /** Appends the bytes between position and limit. */
    void write(ByteBuffer from) {
        int length = from.remaining();
        reserve(length);
        from.get(array, size, length);
        size += length;
    }

    @Override
    public void write(int b) {
        reserve(1);
        array[size++] = (byte) b;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        reserve(length);
        System.arraycopy(from, offset, array, size, length);
        size += length;
    }
}

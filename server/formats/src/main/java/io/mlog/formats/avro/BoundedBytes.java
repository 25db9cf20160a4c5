package io.mlog.formats.avro;

import java.io.OutputStream;
import java.util.Arrays;

/** A growing array of bytes with a maximum size. */
final class BoundedBytes extends OutputStream {
    private final int maxBytes;
    private byte[] bytes = new byte[128];
    private int size;

    /** A write would exceed the maximum size. */
    static final class Full extends RuntimeException {
        Full() {
            super(null, null, false, false);
        }
    }

    BoundedBytes(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public void write(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        reserve(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
    }

    private void reserve(int length) {
        if (length > maxBytes - size) {
            throw new Full();
        }
        if (length > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, size + length, maxBytes));
        }
    }

    int size() {
        return size;
    }

    void truncate(int newSize) {
        size = newSize;
    }

    byte at(int index) {
        return bytes[index];
    }

    byte[] copyFrom(int start) {
        return Arrays.copyOfRange(bytes, start, size);
    }

    byte[] toByteArray() {
        return copyFrom(0);
    }
}

package io.mlog.core.packed;

import java.util.Arrays;

/** Writes a key or a value of a {@link PackedTable}. Small numbers take fewer bytes. */
public final class Packer {
    private byte[] bytes;
    private int length;

    public Packer(int expectedBytes) {
        bytes = new byte[expectedBytes];
    }

    /** Continues in {@code target}, which has room for everything that will be written. */
    Packer(byte[] target, int position) {
        bytes = target;
        length = position;
    }

    /** Seven bits per byte, the lowest first. A negative number takes ten bytes. */
    public Packer unsigned(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            oneByte((int) rest | 0x80);
        }
        return oneByte((int) rest);
    }

    /** For a number that is close to zero and may be negative. */
    public Packer signed(long value) {
        return unsigned((value << 1) ^ (value >> 63));
    }

    /** The lowest eight bits. */
    public Packer oneByte(int value) {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length + 8);
        }
        bytes[length++] = (byte) value;
        return this;
    }

    /** A key that consists of these bytes. */
    public static Packer of(byte[] key) {
        return new Packer(key, key.length);
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    static int sizeOfUnsigned(int value) {
        return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
    }
}

package io.mlog.core.packed;

/** Reads what a {@link Packer} wrote. Valid until its table changes. */
public final class Unpacker {
    private final byte[] bytes;
    private int position;

    Unpacker(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    public long unsigned() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[position++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    public long signed() {
        long value = unsigned();
        return (value >>> 1) ^ -(value & 1);
    }

    public int oneByte() {
        return bytes[position++] & 0xff;
    }

    int position() {
        return position;
    }
}

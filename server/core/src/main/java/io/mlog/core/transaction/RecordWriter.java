package io.mlog.core.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes fields as Kafka's flexible versions have them. */
final class RecordWriter {
    private ByteBuffer bytes = ByteBuffer.allocate(128);

    void int8(int value) {
        room(Byte.BYTES).put((byte) value);
    }

    void int16(int value) {
        room(Short.BYTES).putShort((short) value);
    }

    void int32(int value) {
        room(Integer.BYTES).putInt(value);
    }

    void int64(long value) {
        room(Long.BYTES).putLong(value);
    }

    void varint(int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            int8(rest | 0x80);
        }
        int8(rest);
    }

    /** The length of an array or a string; -1 for null. */
    void length(int length) {
        varint(length + 1);
    }

    void string(String value) {
        byte[] utf8 = value.getBytes(UTF_8);
        length(utf8.length);
        room(utf8.length).put(utf8);
    }

    /** Announces a tagged field, whose value follows. */
    void tag(int tag, int sizeBytes) {
        varint(tag);
        varint(sizeBytes);
    }

    ByteBuffer finish() {
        return ByteBuffer.wrap(Arrays.copyOf(bytes.array(), bytes.position()));
    }

    private ByteBuffer room(int neededBytes) {
        if (bytes.remaining() < neededBytes) {
            bytes = ByteBuffer.allocate(2 * bytes.capacity() + neededBytes).put(bytes.flip());
        }
        return bytes;
    }
}

package io.mlog.core.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads fields in Kafka's encodings, and leaves the caller's buffer as it is. What the bytes do not
 * hold is an {@link IllegalArgumentException}, before any memory is taken for it.
 */
final class RecordReader {
    private final ByteBuffer bytes;
    private final boolean flexible;

    RecordReader(ByteBuffer bytes) {
        this(bytes.slice(), false);
    }

    private RecordReader(ByteBuffer bytes, boolean flexible) {
        this.bytes = bytes;
        this.flexible = flexible;
    }

    /** A reader that goes on from here with varint lengths and tagged fields. */
    RecordReader flexible() {
        return new RecordReader(bytes, true);
    }

    byte int8() {
        return need(Byte.BYTES).get();
    }

    short int16() {
        return need(Short.BYTES).getShort();
    }

    int int32() {
        return need(Integer.BYTES).getInt();
    }

    long int64() {
        return need(Long.BYTES).getLong();
    }

    /** The number of elements of an array, of which a null one has none. */
    int count() {
        int count = flexible ? varint() - 1 : int32();
        if (count == -1) {
            return 0;
        }
        need(count);
        return count;
    }

    String string() {
        return UTF_8.decode(take(flexible ? varint() - 1 : int16())).toString();
    }

    /** The tagged fields that end a structure, by their tags. */
    Map<Integer, RecordReader> tags() {
        Map<Integer, RecordReader> fields = new TreeMap<>();
        for (int left = flexible ? varint() : 0; left > 0; left--) {
            int tag = varint();
            fields.put(tag, new RecordReader(take(varint())));
        }
        return fields;
    }

    void end() {
        if (bytes.hasRemaining()) {
            throw bad(
                    "the last field is followed by "
                            + Plural.of(bytes.remaining(), "unexpected byte"));
        }
    }

    private int varint() {
        long value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = int8();
            value |= (next & 0x7fL) << shift;
            if (next >= 0 && value <= Integer.MAX_VALUE) {
                return (int) value;
            }
        }
        throw bad("a varint has more than 31 bits");
    }

    private ByteBuffer take(int sizeBytes) {
        ByteBuffer taken = need(sizeBytes).slice(bytes.position(), sizeBytes);
        bytes.position(bytes.position() + sizeBytes);
        return taken;
    }

    private ByteBuffer need(int sizeBytes) {
        if (sizeBytes < 0 || sizeBytes > bytes.remaining()) {
            throw bad(
                    "a field needs "
                            + Plural.of(sizeBytes, "byte")
                            + ", with only "
                            + bytes.remaining()
                            + " remaining");
        }
        return bytes;
    }

    private IllegalArgumentException bad(String what) {
        return new IllegalArgumentException(
                "at byte " + bytes.position() + " of a transaction record, " + what);
    }
}

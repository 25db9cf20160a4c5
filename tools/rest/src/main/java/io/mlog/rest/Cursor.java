package io.mlog.rest;

import io.mlog.model.TopicId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A reader's position: the next offset in every partition of a topic, or in one partition. Owned by
 * one thread at a time. Its text is URL-safe base64 of:
 *
 * <pre>
 * byte       format, 1
 * 16 bytes   topic ID
 * varint     0 for all partitions, or 1 + the only partition
 * varint     index of the offset to read first, so that no partition starves across requests
 * varint     number of offsets
 * varint...  the offsets
 * </pre>
 */
final class Cursor {
    /** With more partitions a cursor would not fit into a request line. */
    static final int MAX_PARTITIONS = 256;

    private static final byte FORMAT = 1;
    private static final int MAX_VARINT_BYTES = 9;

    private final TopicId topicId;
    private final OptionalInt only;
    private long[] offsets;
    private int turn;

    /** A cursor at offset 0 of all {@code size} partitions, or of the only one. */
    Cursor(TopicId topicId, OptionalInt only, int size) {
        this.topicId = topicId;
        this.only = only;
        this.offsets = new long[size];
    }

    static Optional<Cursor> parse(String text) {
        try {
            ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            return in.get() == FORMAT
                    ? Optional.of(read(in)).filter(_ -> !in.hasRemaining())
                    : Optional.empty();
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            return Optional.empty();
        }
    }

    private static Cursor read(ByteBuffer in) {
        TopicId topicId = new TopicId(in.getLong(), in.getLong());
        int scope = (int) readVarint(in, Integer.MAX_VALUE);
        int turn = (int) readVarint(in, MAX_PARTITIONS);
        int size = (int) readVarint(in, scope == 0 ? MAX_PARTITIONS : 1);
        if (turn >= size) {
            throw new IllegalArgumentException();
        }
        Cursor cursor =
                new Cursor(
                        topicId,
                        scope == 0 ? OptionalInt.empty() : OptionalInt.of(scope - 1),
                        size);
        cursor.turn = turn;
        Arrays.setAll(cursor.offsets, _ -> readVarint(in, Long.MAX_VALUE));
        return cursor;
    }

    private static long readVarint(ByteBuffer in, long max) {
        long value = 0;
        for (int i = 0; i < MAX_VARINT_BYTES; i++) {
            byte next = in.get();
            value |= (next & 0x7FL) << (7 * i);
            if (next >= 0 && value <= max) {
                return value;
            }
        }
        throw new IllegalArgumentException();
    }

    String text() {
        ByteBuffer out = ByteBuffer.allocate(1 + 2 * Long.BYTES + (3 + size()) * MAX_VARINT_BYTES);
        out.put(FORMAT)
                .putLong(topicId.mostSignificantBits())
                .putLong(topicId.leastSignificantBits());
        writeVarint(out, only.orElse(-1) + 1L);
        writeVarint(out, turn);
        writeVarint(out, size());
        for (long offset : offsets) {
            writeVarint(out, offset);
        }
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Arrays.copyOf(out.array(), out.position()));
    }

    private static void writeVarint(ByteBuffer out, long value) {
        long rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    TopicId topicId() {
        return topicId;
    }

    /** The partition, if the cursor is not for the whole topic. */
    OptionalInt only() {
        return only;
    }

    /** The number of offsets. The other methods take an index below it. */
    int size() {
        return offsets.length;
    }

    int partition(int index) {
        return only.orElse(index);
    }

    long offset(int index) {
        return offsets[index];
    }

    void moveTo(int index, long offset) {
        offsets[index] = offset;
    }

    /** Returns the index whose turn it is, and passes the turn on. */
    int nextTurn() {
        int index = turn;
        turn = (turn + 1) % size();
        return index;
    }

    /** Adds a topic's new partitions at offset 0, so that none of their records is missed. */
    void growTo(int size) {
        offsets = Arrays.copyOf(offsets, Math.max(size, size()));
    }
}

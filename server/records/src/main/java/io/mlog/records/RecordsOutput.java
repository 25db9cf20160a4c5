package io.mlog.records;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of a batch that is being rewritten, after a gap for its header. A small batch is
 * compressed at the end, and only if that makes it smaller; a large one is compressed as its
 * records arrive, so that they are never in memory together. One use, one thread; close it.
 */
final class RecordsOutput implements AutoCloseable {
    private static final int MOST_PENDING_BYTES = 1 << 20;
    private static final int INITIAL_BYTES = 1 << 10;

    /** Length, attributes, timestamp delta and offset delta. */
    private static final int MOST_HEAD_BYTES = 5 + 1 + 10 + 5;

    private final GrowingBytes plain;
    private final GrowingBytes compressed;
    private final Consumer<ByteBuffer> append = this::append;
    private Codec codec;
    private @Nullable OutputStream compressor;

    RecordsOutput(Codec codec, Room room) {
        this.codec = codec;
        this.plain = new GrowingBytes(INITIAL_BYTES, room);
        this.compressed = new GrowingBytes(INITIAL_BYTES, room);
        plain.size(BatchHeader.SIZE);
        compressed.size(BatchHeader.SIZE);
    }

    /** Allocates for that many uncompressed bytes at once, which avoids copying while it grows. */
    void expect(long bytes) {
        plain.reserve((int) Math.min(bytes, 1 << 30));
    }

    /** Copies the present record, of which only the head was read, and shifts its timestamp. */
    void copy(RawRecords record, long shiftMs) {
        long delta = record.timestampDelta() + shiftMs;
        int length =
                1
                        + Varint.sizeBytes(delta)
                        + Varint.sizeBytes(record.offsetDelta())
                        + record.restBytes();
        plain.reserve(MOST_HEAD_BYTES);
        byte[] bytes = plain.array();
        int next = Varint.put(bytes, plain.size(), length);
        bytes[next++] = record.attributes();
        next = Varint.put(bytes, next, delta);
        plain.size(Varint.put(bytes, next, record.offsetDelta()));
        record.passRest(append);
    }

    private void append(ByteBuffer piece) {
        while (codec != Codec.NONE && plain.size() + piece.remaining() > MOST_PENDING_BYTES) {
            int count = Math.max(0, MOST_PENDING_BYTES - plain.size());
            plain.write(piece.slice(piece.position(), count));
            piece.position(piece.position() + count);
            compressPending();
        }
        plain.write(piece);
    }

    private void compressPending() {
        try {
            if (compressor == null) {
                compressor = Compressor.open(codec, compressed);
            }
            compressor.write(plain.array(), BatchHeader.SIZE, plain.size() - BatchHeader.SIZE);
            plain.size(BatchHeader.SIZE);
        } catch (IOException e) {
            throw new UncheckedIOException("in-memory compression failed unexpectedly", e);
        }
    }

    /** The batch, whose header the caller writes. */
    ByteBuffer finish() {
        if (compressor != null) {
            compressPending();
            close();
        } else if (codec != Codec.NONE) {
            int length = plain.size() - BatchHeader.SIZE;
            Compressor.compress(codec, plain.array(), BatchHeader.SIZE, length, compressed);
            if (compressed.size() >= plain.size()) {
                codec = Codec.NONE;
            }
        }
        GrowingBytes result = codec == Codec.NONE ? plain : compressed;
        return ByteBuffer.wrap(result.array(), 0, result.size());
    }

    /** The codec of the finished batch. */
    Codec codec() {
        return codec;
    }

    @Override
    public void close() {
        OutputStream open = compressor;
        compressor = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                throw new UncheckedIOException("in-memory compression failed unexpectedly", e);
            }
        }
    }
}

package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a batch's records, read once from the first to the last: straight from the batch, or
 * decompressed piece by piece into one small window. Not thread-safe.
 */
final class RecordBytes implements AutoCloseable {
    private static final int WINDOW_BYTES = Lz4Blocks.BLOCK_BYTES;

    /** Windows for reuse. Allocating one takes longer than decompressing a small batch. */
    private static final Queue<byte[]> FREE_WINDOWS = new ArrayBlockingQueue<>(4);

    private static final byte[] NO_BYTES = new byte[0];

    private final @Nullable InputStream more;
    private final int maxBytes;
    private final Room room;
    private byte[] decompressed;
    private final ByteBuffer window;

    /** The unread part of the window. These fields are faster than the buffer's own. */
    private int at;

    private int end;

    private long before;
    private long libraryBytes;
    private long offHeapBytes;

    private RecordBytes(ByteBuffer plain, Room room) {
        this.more = null;
        this.room = room;
        this.decompressed = NO_BYTES;
        this.window = plain;
        this.end = plain.limit();
        this.maxBytes = Integer.MAX_VALUE;
    }

    private RecordBytes(InputStream more, int maxBytes, Room room, long libraryBytes) {
        this.more = more;
        this.room = room;
        this.libraryBytes = libraryBytes;
        byte[] free = FREE_WINDOWS.poll();
        this.decompressed = free == null ? new byte[WINDOW_BYTES] : free;
        this.window = ByteBuffer.wrap(decompressed);
        this.maxBytes = maxBytes;
    }

    /**
     * The records of the batch at index {@code at}, whose checksum was checked.
     *
     * @param maxBytes most bytes that compressed records may decompress to
     * @throws MlogException as {@link Decompressor#open} and {@link Room#take}
     */
    static RecordBytes of(ByteBuffer buffer, int at, int maxBytes, Room room) {
        if (BatchHeader.codecId(buffer, at) == Codec.NONE.id()) {
            // The client has no codec libraries, so it cannot load the class Decompressor.
            int length = BatchHeader.sizeBytes(buffer, at) - BatchHeader.SIZE;
            return new RecordBytes(buffer.slice(at + BatchHeader.SIZE, length), room);
        }
        // A window is filled only as far as there is content.
        long libraryBytes = Math.min(maxBytes, Decompressor.libraryBytes(buffer, at));
        room.take(libraryBytes);
        InputStream stream = Decompressor.open(buffer, at, maxBytes, room);
        return new RecordBytes(stream, maxBytes, room, libraryBytes);
    }

    /** Number of bytes read and skipped so far. */
    long position() {
        return before + at;
    }

    boolean atEnd() {
        return at == end && !fill();
    }

    byte next() {
        if (atEnd()) {
            throw new RecordFormatException("it is truncated");
        }
        return window.get(at++);
    }

    void skip(int count) {
        int left = count;
        while (left > end - at) {
            left -= end - at;
            at = end;
            if (!fill()) {
                throw new RecordFormatException("it is truncated");
            }
        }
        at += left;
    }

    /** Passes the next bytes to {@code pieces}; a piece is valid only during the call. */
    void pass(int count, Consumer<ByteBuffer> pieces) {
        for (int left = count; left > 0; ) {
            if (atEnd()) {
                throw new RecordFormatException("it is truncated");
            }
            int piece = Math.min(left, end - at);
            pieces.accept(window.limit(at + piece).position(at));
            window.clear();
            at += piece;
            left -= piece;
        }
    }

    /**
     * The next bytes in one buffer: a view of a batch that is not compressed, otherwise a copy
     * whose memory stays taken from the room.
     */
    ByteBuffer take(int count) {
        if (more == null) {
            ByteBuffer view = window.slice(at, count);
            at += count;
            return view;
        }
        room.take(count);
        ByteBuffer copy = ByteBuffer.allocate(count);
        pass(count, copy::put);
        return copy.flip();
    }

    /** Fails at once when a record of that length cannot follow. */
    void require(int length) {
        if (more != null && position() + length > maxBytes) {
            throw tooLarge();
        }
        if (more == null ? length > end - at : atEnd()) {
            throw new RecordFormatException(
                    "its length is %s, with only %s remaining"
                            .formatted(length, Plural.of(end - at, "byte")));
        }
    }

    int nextInt() {
        long value = nextVarint();
        if (value != (int) value) {
            throw new RecordFormatException("a varint exceeds 32 bits");
        }
        return (int) value;
    }

    /** The next zigzag varint; one with more than 64 bits is none. */
    long nextVarint() {
        long bits = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = next();
            bits |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return (bits >>> 1) ^ -(bits & 1);
            }
        }
        throw new RecordFormatException("a varint in it is too long");
    }

    private boolean fill() {
        if (more == null || decompressed.length == 0) {
            return false;
        }
        try {
            int count = more.read(decompressed);
            if (count <= 0) {
                return false;
            }
            before += at;
            at = 0;
            end = count;
        } catch (MlogException | HandOffException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The libraries report bad data with exceptions of both kinds.
            throw new RecordFormatException("the bytes cannot be decompressed: " + e);
        }
        if (before + end > maxBytes) {
            throw tooLarge();
        }
        room.spend(end);
        countLargeWindow();
        return true;
    }

    /** A zstd window is outside the heap, and becomes resident as the content fills it. */
    private void countLargeWindow() {
        long bytes = Math.min(libraryBytes, before) - Decompressor.ZSTD_USUAL_WINDOW_BYTES;
        if (bytes > offHeapBytes) {
            room.takeOffHeap(bytes - offHeapBytes, offHeapBytes);
            offHeapBytes = bytes;
        }
    }

    private MlogException tooLarge() {
        return new MlogException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the decompressed record batch exceeds the limit of "
                        + maxBytes
                        + " bytes; read it with a Kafka client, which decompresses batches itself");
    }

    /** Idempotent. */
    @Override
    public void close() {
        if (decompressed.length > 0) {
            at = end; // The window's next user overwrites the unread bytes.
            var _ = FREE_WINDOWS.offer(decompressed);
            decompressed = NO_BYTES;
        }
        room.giveBack(libraryBytes);
        libraryBytes = 0;
        if (offHeapBytes > 0) {
            room.giveBackOffHeap(offHeapBytes);
            offHeapBytes = 0;
        }
        try {
            if (more != null) {
                more.close();
            }
        } catch (IOException e) {
            throw new IllegalStateException("closing an in-memory stream failed unexpectedly", e);
        }
    }
}

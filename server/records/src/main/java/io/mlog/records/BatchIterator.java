package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * Walks the batches of a slice. Reads only as far as needed, {@value #PIECE_BYTES} bytes at a time
 * (or a whole batch when that is larger). One thread; the caller keeps the slice and releases it.
 */
public final class BatchIterator {
    public static final int PIECE_BYTES = 128 * 1024;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final RecordsSlice slice;
    private final IntFunction<ByteBuffer> memory;

    /** Bytes of the slice from {@code pieceStart} on. */
    private ByteBuffer piece = NOTHING;

    private int pieceStart;
    private int batchStart;
    private int batchBytes;

    /**
     * Stands before the first batch.
     *
     * @param memory gives room for so many bytes on the heap; a batch stays valid until its room is
     *     given again
     */
    public BatchIterator(RecordsSlice slice, IntFunction<ByteBuffer> memory) {
        this.slice = slice;
        this.memory = memory;
    }

    /**
     * Moves on to the next batch; false when there is none.
     *
     * @throws IOException when the disk cannot be read
     * @throws MlogException CORRUPT_MESSAGE when the length of the next batch is impossible
     */
    public boolean next() throws IOException {
        batchStart += batchBytes;
        batchBytes = 0;
        if (batchStart >= slice.sizeBytes()) {
            return false;
        }
        need(BatchHeader.SIZE);
        batchBytes = checkedSize();
        need(batchBytes);
        return true;
    }

    /** The bytes that contain the present batch. */
    public ByteBuffer buffer() {
        return piece;
    }

    /** Index of the present batch's first byte in {@link #buffer}. */
    public int at() {
        return batchStart - pieceStart;
    }

    private int checkedSize() {
        long size = BatchHeader.batchLength(piece, at()) + (long) BatchHeader.LOG_OVERHEAD;
        int left = slice.sizeBytes() - batchStart;
        if (size < BatchHeader.SIZE || size > left) {
            throw new MlogException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "a record batch in the log has an invalid size of %s bytes; expected %s to %s"
                            .formatted(size, BatchHeader.SIZE, left));
        }
        return (int) size;
    }

    /**
     * Loads {@code bytes} bytes from the batch's start on into the piece, if they are not there.
     */
    private void need(int bytes) throws IOException {
        if (at() + bytes <= piece.limit()) {
            return;
        }
        int left = slice.sizeBytes() - batchStart;
        if (bytes > left) {
            throw new MlogException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the log ends %s bytes into a record batch that needs %s"
                            .formatted(left, bytes));
        }
        ByteBuffer next = memory.apply(Math.min(left, Math.max(bytes, PIECE_BYTES)));
        slice.read(batchStart, next);
        next.flip();
        piece = next;
        pieceStart = batchStart;
        if (piece.limit() < bytes) {
            throw new IOException("read %s of %s expected bytes".formatted(piece.limit(), bytes));
        }
    }
}

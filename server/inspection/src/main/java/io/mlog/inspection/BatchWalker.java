package io.mlog.inspection;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedBatches;
import io.mlog.records.BatchHeader;
import io.mlog.records.BatchIterator;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.services.ErrorMessage;
import io.mlog.services.Isolation;
import io.mlog.services.MemoryBudget;
import io.mlog.services.PartitionFetched;
import io.mlog.services.WorkMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;

/**
 * Reads led logs batch after batch, all through one buffer: the garbage of a long search would stop
 * the whole broker for the collector. Failures are {@link MlogException}s. One thread; blocks.
 */
final class BatchWalker {
    /** Opening a page must not fill the heap, as one well compressed record could. */
    private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

    private static final int KEPT_BYTES = 2 << 20;
    private static final long WAIT_MS = 5_000;

    private final LedLogs logs;
    private final WorkMemory work;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    BatchWalker(LedLogs logs, MemoryBudget memory) {
        this.work = new WorkMemory(memory, WAIT_MS);
        this.logs = logs;
    }

    /** Is shown batch after batch. */
    interface Visitor {
        /**
         * Takes the batch from {@code baseOffset} to before {@code endOffset}, and says whether the
         * next is wanted. Markers and aborted batches come without records. A record's bytes are
         * valid only during the call.
         */
        boolean visit(long baseOffset, long endOffset, int sizeBytes, Iterator<LogRecord> records);
    }

    /**
     * Shows the batches from the one with {@code offset} on, until the visitor has enough or the
     * log ends; fetches {@code pieceBytes} at a time.
     */
    void read(
            TopicPartition partition,
            long offset,
            Isolation isolation,
            int pieceBytes,
            Visitor visitor) {
        for (long next = offset; next >= 0; ) {
            PartitionFetched piece = logs.fetch(partition, next, isolation, pieceBytes);
            try {
                if (piece.error() != ErrorCode.NONE) {
                    throw new MlogException(
                            piece.error(), ErrorMessage.of(piece.error(), piece.message()));
                }
                next = visit(piece, visitor);
            } catch (IOException e) {
                throw new MlogException(
                        ErrorCode.STORAGE_ERROR,
                        "records of %s cannot be read from disk: %s".formatted(partition, e));
            } finally {
                work.giveBackAll();
                piece.records().release();
            }
        }
    }

    /** Returns the offset at which to go on, or -1. */
    private long visit(PartitionFetched piece, Visitor visitor) throws IOException {
        AbortedBatches aborted = new AbortedBatches(piece.aborted());
        BatchIterator batches = new BatchIterator(piece.records(), this::room);
        long end = -1;
        while (batches.next()) {
            ByteBuffer buffer = batches.buffer();
            int at = batches.at();
            // Opening checks the checksum, without which the header is not believed.
            try (RecordReader records =
                    RecordReader.open(buffer, at, MAX_DECOMPRESSED_BYTES, work)) {
                boolean hidden = BatchHeader.control(buffer, at) || aborted.contains(buffer, at);
                end = BatchHeader.lastOffset(buffer, at) + 1;
                if (!visitor.visit(
                        BatchHeader.baseOffset(buffer, at),
                        end,
                        BatchHeader.sizeBytes(buffer, at),
                        hidden ? Collections.emptyIterator() : records)) {
                    return -1;
                }
            }
            work.giveBackAll();
        }
        return end;
    }

    private ByteBuffer room(int bytes) {
        if (bytes > KEPT_BYTES) {
            work.take(bytes);
            return ByteBuffer.allocate(bytes);
        }
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocate(bytes);
        }
        return buffer.clear().limit(bytes);
    }
}

package io.mlog.tiering.objects;

import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Finds the record batches in bytes that arrive in pieces, without holding a whole batch. One
 * thread.
 */
public final class BatchStream {
    private final Listener listener;
    private final ByteBuffer head = ByteBuffer.allocate(MarkerBatch.MAX_BYTES);
    private int position;
    private int seen;
    private int size;

    /** Receives the batches in order. */
    public interface Listener {
        /** The next bytes of the present batch, which begin at its byte {@code from}. */
        default void bytes(int from, ByteBuffer piece) {}

        /**
         * The present batch is complete.
         *
         * @param head has the header at index 0, and the whole of a marker
         * @param position of the batch in the stream
         */
        void batch(ByteBuffer head, int position) throws IOException;
    }

    /** The bytes are not record batches. */
    public static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1L;

        MalformedException(String message) {
            super(message);
        }
    }

    public BatchStream(Listener listener) {
        this.listener = listener;
    }

    /** Takes the bytes from position to limit, which do not move. */
    public void feed(ByteBuffer bytes) throws IOException {
        for (int at = bytes.position(); at < bytes.limit(); ) {
            int wanted = seen < BatchHeader.LOG_OVERHEAD ? BatchHeader.LOG_OVERHEAD : size;
            int count = Math.min(wanted - seen, bytes.limit() - at);
            if (seen < head.capacity()) {
                head.put(seen, bytes, at, Math.min(count, head.capacity() - seen));
            }
            listener.bytes(seen, bytes.slice(at, count));
            at += count;
            seen += count;
            if (seen == BatchHeader.LOG_OVERHEAD) {
                readSize();
            } else if (seen == size && seen > BatchHeader.LOG_OVERHEAD) {
                listener.batch(head, position);
                position += size;
                seen = 0;
            }
        }
    }

    private void readSize() throws MalformedException {
        size = BatchHeader.sizeBytes(head, 0);
        if (size < BatchHeader.SIZE) {
            throw new MalformedException(
                    "the batch at byte %d has the invalid size %d".formatted(position, size));
        }
    }

    /** Whether the bytes so far end with a whole batch. */
    public boolean isAtBoundary() {
        return seen == 0;
    }
}

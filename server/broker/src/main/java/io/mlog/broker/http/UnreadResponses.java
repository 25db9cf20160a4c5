package io.mlog.broker.http;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes of HTTP responses that are not yet written to their sockets. The limits leave a part of
 * {@link MemoryKind#RESPONSE_BUFFERS} to the other protocols, on which the record routes themselves
 * depend. Any thread.
 */
final class UnreadResponses {
    private static final int SCARCE_DIVISOR = 2;

    /** A response of this size fits into the socket's buffer. */
    private static final int SMALL_BYTES = 16 << 10;

    private final MemoryBudget budget;
    private final long shareBytes;
    private final AtomicLong bytes = new AtomicLong();

    UnreadResponses(MemoryBudget budget) {
        this.budget = budget;
        this.shareBytes = budget.shareBytes(MemoryKind.RESPONSE_BUFFERS);
    }

    /** Counts bytes that were queued or, if negative, written. */
    void add(long change) {
        bytes.addAndGet(change);
        budget.add(MemoryKind.RESPONSE_BUFFERS, change);
    }

    /** Whether reading records must pause, and clients that do not read are disconnected. */
    boolean isScarce() {
        return bytes.get() > shareBytes / SCARCE_DIVISOR;
    }

    /** Whether a response that is already computed may be queued. */
    boolean admits(int responseBytes, boolean urgent) {
        return responseBytes <= SMALL_BYTES
                || ((urgent || bytes.get() <= shareBytes / 10 * 7)
                        && budget.buffers().hasRoomForResponse(responseBytes));
    }
}

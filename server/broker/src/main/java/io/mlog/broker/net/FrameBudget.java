package io.mlog.broker.net;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bytes held for unfinished frames over all connections. A connection that gets no memory stops
 * reading until it does. Any thread.
 *
 * <p>Frames grow as their bytes arrive, so several half-received frames could wait for each other
 * forever. Therefore one connection at a time, in the order of their requests, may exceed the limit
 * until its frame is complete. A quarter of the limit is kept for frames of ordinary size.
 */
final class FrameBudget {
    /** How often a waiting connection checks whether memory was released before its turn. */
    static final int RETRY_MS = 50;

    private static final int ORDINARY_FRAME_BYTES = 2 << 20;

    /** A frame of this size costs no more than the buffer that it was read into. */
    private static final int SMALL_FRAME_BYTES = 16 << 10;

    private final long maxBytes;
    private final LongSupplier httpBodyBytes;
    private final AtomicLong heldBytes = new AtomicLong();

    /** Guarded by this. The first may exceed the limit. */
    private final ArrayDeque<Claim> waiting = new ArrayDeque<>();

    FrameBudget(long maxBytes) {
        this(maxBytes, () -> 0);
    }

    /**
     * @param httpBodyBytes the part of the limit that the bodies of HTTP requests use
     */
    FrameBudget(long maxBytes, LongSupplier httpBodyBytes) {
        this.httpBodyBytes = httpBodyBytes;
        this.maxBytes = maxBytes;
    }

    long heldBytes() {
        return heldBytes.get();
    }

    private synchronized boolean isFirst(Claim claim) {
        if (!claim.queued) {
            claim.queued = true;
            waiting.add(claim);
        }
        return claim.equals(waiting.peek());
    }

    /** Returns the claim whose turn has come. */
    private synchronized @Nullable Claim leave(Claim claim) {
        boolean wasFirst = claim.equals(waiting.peek());
        waiting.remove(claim);
        claim.queued = false;
        return wasFirst ? waiting.peek() : null;
    }

    /** The memory of one connection's present frame. Owner: the connection's event loop. */
    final class Claim {
        private final Runnable whenFirst;
        private long bytes;
        private boolean queued;

        /**
         * @param whenFirst called on any thread when {@link #take} will succeed
         */
        Claim(Runnable whenFirst) {
            this.whenFirst = whenFirst;
        }

        /** Reserves more memory for a frame of that length; false if the caller must wait. */
        boolean take(int more, int frameBytes) {
            long limit = frameBytes <= ORDINARY_FRAME_BYTES ? maxBytes : maxBytes / 4 * 3;
            if (heldBytes.addAndGet(more) + httpBodyBytes.getAsLong() <= limit
                    || frameBytes <= SMALL_FRAME_BYTES
                    || isFirst(this)) {
                bytes += more;
                return true;
            }
            heldBytes.addAndGet(-more);
            return false;
        }

        /** The frame is done. */
        void release() {
            heldBytes.addAndGet(-bytes);
            bytes = 0;
            Claim next = queued ? leave(this) : null;
            if (next != null) {
                next.whenFirst.run();
            }
        }
    }
}

package io.mlog.broker.net.frames;

import io.mlog.model.Principals;
import io.mlog.services.memory.BufferMemory;
import io.mlog.services.memory.UserParts;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bytes held for unfinished frames over all connections. A connection that gets no memory stops
 * reading until it does. Any thread.
 *
 * <p>Frames grow as their bytes arrive, so several half-received frames could wait for each other
 * forever. Therefore one ordinary and one large frame at a time, in the order of their requests,
 * get their whole length outside the limit. The large one waits for the reserve of the {@link
 * BufferMemory}. A quarter of the limit is kept for ordinary frames. Other users can pass the user
 * whose ordinary frame is first, within a small reserve.
 */
public final class FrameBudget {
    /**
     * How often a waiting connection checks whether memory was released before its turn. {@code
     * Retry} is not used, because this is a polling interval.
     */
    public static final int RETRY_MS = 50;

    private static final int ORDINARY_REQUEST_BYTES = 2 << 20;

    /** Covers a full replica fetch, which must not wait for clients. */
    private static final int ORDINARY_RESPONSE_BYTES = 16 << 20;

    /** Frames of this size, such as heartbeats, may exceed the limit by half. */
    private static final int SMALL_FRAME_BYTES = 16 << 10;

    /** A user's half of this holds a batch of the default size. */
    private static final long MIN_USER_RESERVE_BYTES = 3 << 20;

    private static final int USER_RESERVE_DIVISOR = 8;

    private final UserParts users = new UserParts();
    private final BufferMemory buffers;
    private final long maxBytes;
    private final int ordinaryBytes;
    private final LongSupplier httpBodyBytes;
    private final AtomicLong growingBytes = new AtomicLong();
    private final AtomicLong wholeBytes = new AtomicLong();
    private final ArrayDeque<Claim> waitingOrdinary = new ArrayDeque<>(); // guarded by this
    private final ArrayDeque<Claim> waitingLarge = new ArrayDeque<>(); // guarded by this
    private volatile boolean contended;

    private FrameBudget(
            BufferMemory buffers, long maxBytes, int ordinaryBytes, LongSupplier httpBodyBytes) {
        this.buffers = buffers;
        this.maxBytes = maxBytes;
        this.ordinaryBytes = ordinaryBytes;
        this.httpBodyBytes = httpBodyBytes;
    }

    /**
     * @param httpBodyBytes the part of the limit that the bodies of HTTP requests use
     */
    public static FrameBudget forRequests(
            BufferMemory buffers, long maxBytes, LongSupplier httpBodyBytes) {
        return new FrameBudget(buffers, maxBytes, ORDINARY_REQUEST_BYTES, httpBodyBytes);
    }

    /** For the responses of other brokers. */
    public static FrameBudget forResponses(BufferMemory buffers, long maxBytes) {
        return new FrameBudget(
                buffers,
                Math.min(maxBytes, buffers.peerShareBytes()),
                ORDINARY_RESPONSE_BYTES,
                () -> 0);
    }

    public long heldBytes() {
        return growingBytes.get() + wholeBytes.get();
    }

    private synchronized boolean isFirst(Claim claim, ArrayDeque<Claim> waiting) {
        if (claim.queue == null) {
            claim.queue = waiting;
            claim.waitingAs = claim.principal;
            waiting.add(claim);
            noteContention();
        }
        return claim.equals(waiting.peek());
    }

    /** Whether a waiting frame gets its whole length from its user's part of the reserve. */
    private synchronized boolean passes(Claim claim, int frameBytes) {
        if (!claim.principal.equals(waitingOrdinary.element().waitingAs)) {
            claim.releasePart =
                    users.tryTake(
                            claim.principal,
                            frameBytes,
                            Math.max(MIN_USER_RESERVE_BYTES, maxBytes / USER_RESERVE_DIVISOR));
        }
        return claim.releasePart != null;
    }

    /** Returns the claim whose turn has come. */
    private synchronized @Nullable Claim leave(Claim claim, ArrayDeque<Claim> waiting) {
        boolean wasFirst = claim.equals(waiting.peek());
        waiting.remove(claim);
        claim.queue = null;
        noteContention();
        return wasFirst ? waiting.peek() : null;
    }

    private void noteContention() {
        contended = waitingOrdinary.size() > 1 || waitingLarge.size() > 1;
    }

    /** The memory of one connection's present frame. Owner: the connection's event loop. */
    final class Claim {
        private final Runnable whenFirst;
        private long bytes;
        private long reservedBytes;
        private boolean whole;
        private String principal = Principals.ANONYMOUS;
        private @Nullable Runnable releasePart;

        /** The principal when the frame began to wait. Guarded by the budget. */
        private String waitingAs = Principals.ANONYMOUS;

        private @Nullable ArrayDeque<Claim> queue;

        /**
         * @param whenFirst called on any thread when no other frame is ahead of this one
         */
        Claim(Runnable whenFirst) {
            this.whenFirst = whenFirst;
        }

        /**
         * Returns the capacity that the frame may have now: the wanted one, its whole length, or
         * the previous one if the caller must wait.
         */
        int grow(int wantedBytes, int frameBytes) {
            boolean large = frameBytes > ordinaryBytes;
            int quarters = large ? 3 : frameBytes <= SMALL_FRAME_BYTES ? 6 : 4;
            long more = wantedBytes - bytes;
            if (growingBytes.addAndGet(more) + httpBodyBytes.getAsLong()
                    <= maxBytes / 4 * quarters) {
                bytes = wantedBytes;
                return wantedBytes;
            }
            growingBytes.addAndGet(-more);
            // A replica cannot reject a batch that a leader with more memory has accepted.
            long reserve = large ? Math.min(frameBytes, buffers.largestBytes()) : 0;
            if (large
                    ? isFirst(this, waitingLarge) && buffers.tryReserve(reserve)
                    : isFirst(this, waitingOrdinary) || passes(this, frameBytes)) {
                growingBytes.addAndGet(-bytes);
                wholeBytes.addAndGet(frameBytes);
                bytes = frameBytes;
                reservedBytes = reserve;
                whole = true;
            }
            return (int) bytes;
        }

        /** Whether other frames are waiting, so that this one may have to wait too. */
        boolean mayHaveToWait() {
            return contended && !whole;
        }

        void sentBy(String sender) {
            principal = sender;
        }

        /** The frame is done. */
        void release() {
            if (releasePart != null) {
                releasePart.run();
                releasePart = null;
            }
            (whole ? wholeBytes : growingBytes).addAndGet(-bytes);
            bytes = 0;
            whole = false;
            if (queue != null) {
                buffers.release(reservedBytes);
                reservedBytes = 0;
                Claim next = leave(this, queue);
                if (next != null) {
                    next.whenFirst.run();
                }
            }
        }
    }
}

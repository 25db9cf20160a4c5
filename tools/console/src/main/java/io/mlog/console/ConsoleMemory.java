package io.mlog.console;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The heap of the console's requests, which counts as {@link MemoryKind#WORK}. Any thread.
 *
 * <p>A request learns its size only from the brokers' responses. Small requests run side by side,
 * and larger ones take turns. A request that does not get the turn at once drops everything, waits
 * and starts again, so that it holds no memory and no unread response while it waits.
 */
final class ConsoleMemory {
    /** A request that needs more than this part of the budget needs the turn. */
    static final int SMALL_DIVISOR = 128;

    /** Above this part, the broker's own large work must pause too. */
    private static final int EXCLUSIVE_DIVISOR = 4;

    /** A response and its decoded form, as a multiple of its size. */
    private static final double DECODING_FACTOR = 2.2;

    private static final double DECODED_FACTOR = 1.5;
    private static final long TURN_WAIT_SECONDS = 30;

    /** Shorter than the time after which a broker disconnects a client that does not read. */
    private static final long EXCLUSIVE_WAIT_MS = 4000;

    private final MemoryBudget budget;
    private final Semaphore turn = new Semaphore(1, true);

    ConsoleMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Runs blocking work, possibly twice.
     *
     * @throws MlogException MESSAGE_TOO_LARGE if the work cannot fit, REQUEST_TIMED_OUT if other
     *     work did not end in time
     */
    <T> T run(Function<Account, T> work) {
        Account first = new Account(false);
        try {
            return first.run(work);
        } catch (MlogException e) {
            if (!first.missedTurn()) {
                throw e;
            }
        }
        if (!takeTurn(TURN_WAIT_SECONDS)) {
            throw busy();
        }
        return new Account(true).run(work);
    }

    private boolean takeTurn(long waitSeconds) {
        try {
            return turn.tryAcquire(waitSeconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static MlogException busy() {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "other requests are using the console's memory: retry, or raise MLOG_HEAP");
    }

    /**
     * The memory of one attempt. Its monitor guards it, because the client's I/O thread uses it
     * too.
     */
    final class Account {
        private final WorkMemory exclusive = new WorkMemory(budget, EXCLUSIVE_WAIT_MS);
        private boolean hasTurn;
        private boolean changing;
        private boolean ended;
        private int maxResponseBytes = Integer.MAX_VALUE;
        private String tooLarge = "";
        private long heldBytes;
        private long sharedBytes;
        private long exclusiveBytes;
        private @Nullable MlogException failure;

        private Account(boolean hasTurn) {
            this.hasTurn = hasTurn;
        }

        private <T> T run(Function<Account, T> work) {
            try {
                return complete(() -> work.apply(this));
            } finally {
                end();
            }
        }

        /**
         * Fails if memory was denied, because the work may have taken that for a broker that is
         * offline.
         */
        <T> T complete(Supplier<T> work) {
            T result;
            try {
                result = work.get();
            } catch (MlogException e) {
                check();
                throw e;
            }
            check();
            return result;
        }

        /** Counts memory that is about to be allocated. */
        synchronized void take(long bytes) {
            reserve(heldBytes + bytes);
            heldBytes += bytes;
        }

        /** Bounds a change that reads records, whose memory would otherwise only be counted. */
        synchronized void limitResponses(int maxBytes, String message) {
            maxResponseBytes = maxBytes;
            tooLarge = message;
        }

        /** Counts a response that is about to be read. */
        synchronized void receive(int responseBytes) {
            if (responseBytes > maxResponseBytes) {
                throw new MlogException(ErrorCode.MESSAGE_TOO_LARGE, tooLarge);
            }
            reserve(heldBytes + (long) (DECODING_FACTOR * responseBytes));
            heldBytes += (long) (DECODED_FACTOR * responseBytes);
        }

        /** Runs work that keeps nothing of what it takes. */
        <T> T briefly(Supplier<T> work) {
            long before;
            synchronized (this) {
                before = heldBytes;
            }
            T result = work.get();
            synchronized (this) {
                heldBytes = before;
            }
            return result;
        }

        /**
         * From now on memory is only counted: a change must neither be repeated nor lose its
         * outcome.
         */
        synchronized void beginChange() {
            changing = true;
        }

        /** Whether a large request to this broker would wait for this attempt to end. */
        synchronized boolean isExclusive() {
            return exclusiveBytes > 0;
        }

        private void reserve(long bytes) {
            check();
            if (ended || bytes <= sharedBytes + exclusiveBytes) {
                return;
            }
            if (!changing && !hasTurn && bytes > budget.totalBytes() / SMALL_DIVISOR) {
                hasTurn = takeTurn(0);
                if (!hasTurn) {
                    failure = busy();
                    throw failure;
                }
            }
            if (!changing && bytes > budget.totalBytes() / EXCLUSIVE_DIVISOR) {
                reserveExclusively(bytes);
            } else {
                share(bytes);
            }
        }

        private void reserveExclusively(long bytes) {
            share(0);
            try {
                exclusive.take(bytes - exclusiveBytes);
                exclusiveBytes = bytes;
            } catch (MlogException e) {
                failure = e;
                throw e;
            }
        }

        private void share(long bytes) {
            budget.add(MemoryKind.WORK, bytes - sharedBytes);
            sharedBytes = bytes;
        }

        private synchronized void check() {
            if (failure != null) {
                throw failure;
            }
        }

        private synchronized boolean missedTurn() {
            return failure != null && !hasTurn;
        }

        private synchronized void end() {
            ended = true;
            share(0);
            exclusive.close();
            if (hasTurn) {
                turn.release();
            }
        }
    }
}

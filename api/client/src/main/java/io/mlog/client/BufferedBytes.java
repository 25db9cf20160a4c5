package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the memory of unacknowledged records, and slows the application down: at the limit {@link
 * #reserve} waits for acknowledgements. Any thread.
 */
final class BufferedBytes {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition freed = lock.newCondition();
    private final long capacity;
    private long used;
    private boolean closed;

    BufferedBytes(long capacity) {
        this.capacity = capacity;
    }

    /**
     * Reserves {@code bytes}, waiting up to {@code maxBlockMs} for room.
     *
     * @throws MlogException MESSAGE_TOO_LARGE when {@code bytes} exceeds the whole capacity,
     *     REQUEST_TIMED_OUT when there was no room in time, NOT_READY when the client was closed
     */
    void reserve(long bytes, long maxBlockMs) {
        if (bytes > capacity) {
            throw new MlogException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a record of %s bytes does not fit in the producer's buffer of %s bytes: increase bufferBytes"
                            .formatted(bytes, capacity));
        }
        lock.lock();
        try {
            long nanos = TimeUnit.MILLISECONDS.toNanos(maxBlockMs);
            while (used + bytes > capacity && !closed) {
                if (nanos <= 0) {
                    throw new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "the producer's buffer of %s bytes has been full for %s ms: records are being sent faster than the brokers acknowledge them"
                                    .formatted(capacity, maxBlockMs));
                }
                nanos = freed.awaitNanos(nanos);
            }
            if (closed) {
                throw new MlogException(ErrorCode.NOT_READY, "this producer was closed");
            }
            used += bytes;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "interrupted while waiting for space in the producer's buffer");
        } finally {
            lock.unlock();
        }
    }

    void release(long bytes) {
        lock.lock();
        try {
            used -= bytes;
            freed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Refuses further reservations, and wakes the waiting threads. */
    void close() {
        lock.lock();
        try {
            closed = true;
            freed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    long used() {
        lock.lock();
        try {
            return used;
        } finally {
            lock.unlock();
        }
    }
}

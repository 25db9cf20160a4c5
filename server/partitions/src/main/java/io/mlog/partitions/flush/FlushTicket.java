package io.mlog.partitions.flush;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * Whether a target waits for a flush, is being flushed, or both.
 *
 * <pre>
 * state     wanted again  taken by a thread  flush ended
 * IDLE      QUEUED        -                  -
 * QUEUED    QUEUED        RUNNING            -
 * RUNNING   AGAIN         -                  IDLE
 * AGAIN     AGAIN         -                  QUEUED
 * </pre>
 *
 * Any thread.
 */
public final class FlushTicket {
    private static final int IDLE = 0;
    private static final int QUEUED = 1;
    private static final int RUNNING = 2;
    private static final int AGAIN = 3;

    private static final AtomicIntegerFieldUpdater<FlushTicket> STATE =
            AtomicIntegerFieldUpdater.newUpdater(FlushTicket.class, "state");

    private volatile int state;

    /** Whether the caller must put the target into the queue. */
    boolean want() {
        while (true) {
            int now = state;
            if (now == QUEUED || now == AGAIN) {
                return false;
            }
            if (STATE.compareAndSet(this, now, now == IDLE ? QUEUED : AGAIN)) {
                return now == IDLE;
            }
        }
    }

    void begin() {
        if (!STATE.compareAndSet(this, QUEUED, RUNNING)) {
            throw new IllegalStateException("a flush began that was not queued: state " + state);
        }
    }

    /** Whether the target must go back into the queue. */
    boolean end() {
        if (STATE.compareAndSet(this, RUNNING, IDLE)) {
            return false;
        }
        if (!STATE.compareAndSet(this, AGAIN, QUEUED)) {
            throw new IllegalStateException("a flush ended that was not running: state " + state);
        }
        return true;
    }
}

package io.mlog.shares.delivery;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;

/**
 * The lock timeouts of one group in one partition. Kafka's timer would run them on its own thread;
 * here they run on the thread that owns the partition, which calls {@link #expire} regularly. It is
 * also the clock with which Kafka computes the rest of a lock when it splits a batch.
 */
final class LockTimer implements Timer, Time {
    private static final int FIRST_SWEEP_SIZE = 64;

    private final LongSupplier nowMs;
    private List<TimerTaskEntry> entries = new ArrayList<>();
    private int sweepSize = FIRST_SWEEP_SIZE;

    LockTimer(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /** A task counts as cancelled unless it has an entry; creating the entry links the two. */
    @Override
    public void add(TimerTask task) {
        if (entries.size() >= sweepSize) {
            sweep();
        }
        entries.add(new TimerTaskEntry(task, nowMs.getAsLong() + task.delayMs));
    }

    /** Forgets the locks that were released. */
    void sweep() {
        entries.removeIf(TimerTaskEntry::cancelled);
        sweepSize = Math.max(FIRST_SWEEP_SIZE, 2 * entries.size());
    }

    /** Runs the timeouts that are due, and forgets the cancelled ones. */
    void expire() {
        if (entries.isEmpty()) {
            return;
        }
        long now = nowMs.getAsLong();
        List<TimerTaskEntry> all = entries;
        entries = new ArrayList<>();
        for (TimerTaskEntry entry : all) {
            if (entry.cancelled()) {
                continue;
            }
            if (entry.expirationMs <= now) {
                entry.timerTask.run();
            } else {
                entries.add(entry);
            }
        }
    }

    /** The time until each lock expires, in ms. */
    IdentityHashMap<TimerTask, Long> remainingMs() {
        long now = nowMs.getAsLong();
        IdentityHashMap<TimerTask, Long> remaining = new IdentityHashMap<>();
        entries.forEach(
                entry -> remaining.put(entry.timerTask, Math.max(0, entry.expirationMs - now)));
        return remaining;
    }

    @Override
    public long milliseconds() {
        return nowMs.getAsLong();
    }

    @Override
    public long nanoseconds() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs.getAsLong());
    }

    @Override
    public void sleep(long ms) {
        throw new UnsupportedOperationException("the owner must not block");
    }

    @Override
    public boolean advanceClock(long timeoutMs) {
        throw new UnsupportedOperationException("the owner calls expire");
    }

    /** The number of locks, including those that were released since the last sweep. */
    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public void close() {
        entries = new ArrayList<>();
    }
}

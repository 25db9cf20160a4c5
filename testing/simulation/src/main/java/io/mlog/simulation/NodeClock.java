package io.mlog.simulation;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** A machine's clock: it runs with virtual time, and jumps when it is set. */
final class NodeClock extends Clock {
    private static final long BEGIN_MS = 1_800_000_000_000L;

    private final Scheduler scheduler;
    private long aheadMs;

    NodeClock(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    void jump(long ms) {
        aheadMs += ms;
    }

    void setError(long ms) {
        aheadMs = ms;
    }

    long trueMillis() {
        return BEGIN_MS + scheduler.nowMs();
    }

    @Override
    public long millis() {
        return trueMillis() + aheadMs;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException("machines here are in UTC, not in " + zone);
    }
}

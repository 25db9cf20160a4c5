package io.mlog.partitions;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * The bytes that clients have produced to and consumed from a replica since they were last taken.
 * Any thread.
 */
public final class Traffic {
    private static final AtomicLongFieldUpdater<Traffic> IN =
            AtomicLongFieldUpdater.newUpdater(Traffic.class, "inBytes");
    private static final AtomicLongFieldUpdater<Traffic> OUT =
            AtomicLongFieldUpdater.newUpdater(Traffic.class, "outBytes");

    private volatile long inBytes;
    private volatile long outBytes;

    void received(long bytes) {
        IN.addAndGet(this, bytes);
    }

    void sent(long bytes) {
        OUT.addAndGet(this, bytes);
    }

    /** Returns the produced bytes, and restarts their count. */
    public long takeInBytes() {
        return inBytes == 0 ? 0 : IN.getAndSet(this, 0);
    }

    /** Returns the consumed bytes, and restarts their count. */
    public long takeOutBytes() {
        return outBytes == 0 ? 0 : OUT.getAndSet(this, 0);
    }
}

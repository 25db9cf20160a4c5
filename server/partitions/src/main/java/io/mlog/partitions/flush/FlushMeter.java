package io.mlog.partitions.flush;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts flushes and their duration; logs when the disk is slow. Any thread. */
public final class FlushMeter {
    private static final Logger LOG = LoggerFactory.getLogger(FlushMeter.class);
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final RunningWrites writes = new RunningWrites();
    private final AtomicLong toldNanos = new AtomicLong(System.nanoTime() - TELL_AGAIN_NANOS);
    private final LongAdder flushes = new LongAdder();
    private final LongAdder flushedRecords = new LongAdder();
    private final LongAdder flushNanos = new LongAdder();

    /** A meter that has counted nothing. */
    public FlushMeter() {}

    /** Runs a flush, which returns how many records it made durable. */
    long measure(LongSupplier flush) {
        long write = writes.begins();
        long start = System.nanoTime();
        long records = flush.getAsLong();
        ends(write, start, records);
        return records;
    }

    private void ends(long write, long start, long records) {
        writes.ends(write);
        if (records > 0) {
            long took = System.nanoTime() - start;
            flushes.increment();
            flushedRecords.add(records);
            flushNanos.add(took);
            if (took >= SLOW_NANOS) {
                tellSlow(took);
            }
        }
    }

    /** Logs a slow flush, at most once a minute. */
    private void tellSlow(long tookNanos) {
        long now = System.nanoTime();
        long last = toldNanos.get();
        if (now - last >= TELL_AGAIN_NANOS && toldNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "the disk is slow: a flush took {} ms, which delays acks=all requests",
                    tookNanos / 1_000_000);
        }
    }

    /** The flushes that are running, among other writes to the same disk. */
    public RunningWrites writes() {
        return writes;
    }

    /** Number of flushes that made something durable, since the start. */
    public long flushes() {
        return flushes.sum();
    }

    /** Records made durable, since the start. */
    public long flushedRecords() {
        return flushedRecords.sum();
    }

    /** Time spent in flushes, in nanoseconds over all threads. */
    public long flushNanos() {
        return flushNanos.sum();
    }
}

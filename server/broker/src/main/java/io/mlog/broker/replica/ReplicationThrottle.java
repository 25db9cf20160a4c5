package io.mlog.broker.replica;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.TopicIdPartition;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the copying of partitions that a reassignment adds to this broker, so that moves do not
 * slow down partitions in use. A token bucket: it fills with the allowed bytes per second, up to
 * one second's worth, and received bytes empty it; after fetching more than that, the next fetch
 * waits. Shared by all fetchers of a broker; any thread.
 */
public final class ReplicationThrottle {
    /** In place of a rate: there is no limit. */
    public static final long UNLIMITED = -1;

    /** A higher rate takes effect after this time at the latest. */
    private static final long LONGEST_DELAY_MS = 1000;

    private static final long SMALL_FETCH_BYTES = 256 << 10;
    private static final long FETCHES_PER_SECOND = 200;

    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private volatile long bytesPerSecond; // changed while holding this
    private final LongSupplier nanoTime;
    private volatile Set<TopicIdPartition> throttled = Set.of();
    private volatile boolean onlyBalancer;
    private long left; // guarded by this; below 0: fetched ahead
    private long filledNanos; // guarded by this

    /**
     * A full bucket.
     *
     * @param bytesPerSecond 1 or more, or {@link #UNLIMITED}
     */
    public ReplicationThrottle(long bytesPerSecond, LongSupplier nanoTime) {
        this.bytesPerSecond = checked(bytesPerSecond);
        this.nanoTime = nanoTime;
        this.left = bytesPerSecond;
        this.filledNanos = nanoTime.getAsLong();
    }

    private static long checked(long bytesPerSecond) {
        if (bytesPerSecond < 1 && bytesPerSecond != UNLIMITED) {
            throw new IllegalArgumentException(
                    bytesPerSecond
                            + " bytes per second is invalid: use at least 1, or -1 for no limit");
        }
        return bytesPerSecond;
    }

    /** Takes another rate, 1 or more or {@link #UNLIMITED}, with a full bucket. */
    public synchronized void limit(long rate) {
        if (rate != bytesPerSecond) {
            bytesPerSecond = checked(rate);
            left = rate;
            filledNanos = nanoTime.getAsLong();
        }
    }

    /** Whether to leave out the reassignments of operators, from the next image on. */
    void onlyBalancer(boolean only) {
        onlyBalancer = only;
    }

    /** A replica that has joined the ISR is not limited, because commits wait for it. */
    boolean appliesTo(PartitionImage partition, int broker) {
        return (!onlyBalancer || partition.origin().movingFor() != null)
                && partition.addingReplicas().contains(broker)
                && !partition.isr().contains(broker);
    }

    /** Whether there is a limit. */
    boolean isLimited() {
        return bytesPerSecond != UNLIMITED;
    }

    /** Limits exactly these partitions from now on. */
    void holdBack(Set<TopicIdPartition> partitions) {
        throttled = Set.copyOf(partitions);
    }

    /** Time to wait before this is asked again and the partition is requested; 0: none. */
    long delayMs(TopicIdPartition partition) {
        if (!throttled.contains(partition)) {
            return 0;
        }
        synchronized (this) {
            if (!isLimited()) {
                return 0;
            }
            fill();
            return left > 0 ? 0 : Math.min(LONGEST_DELAY_MS, nanosFor(1 - left) / 1_000_000 + 1);
        }
    }

    /**
     * Most bytes to request. Replicas in the ISR share the connection and the flush with these
     * fetches, so small ones delay their acknowledgements less.
     */
    int mostBytes(TopicIdPartition partition, int otherwise) {
        long rate = bytesPerSecond;
        return rate != UNLIMITED && throttled.contains(partition)
                ? (int)
                        Math.min(
                                Math.min(otherwise, rate),
                                Math.max(SMALL_FETCH_BYTES, rate / FETCHES_PER_SECOND))
                : otherwise;
    }

    /** The partition's records have arrived. */
    void took(TopicIdPartition partition, int bytes) {
        if (throttled.contains(partition)) {
            synchronized (this) {
                if (isLimited()) {
                    fill();
                    left -= bytes;
                }
            }
        }
    }

    private void fill() {
        long now = nanoTime.getAsLong();
        long passed = now - filledNanos;
        if (passed >= nanosFor(bytesPerSecond - left)) {
            left = bytesPerSecond;
            filledNanos = now;
        } else {
            long bytes = (long) ((double) passed * bytesPerSecond / NANOS_PER_SECOND);
            left += bytes;
            filledNanos += nanosFor(bytes);
        }
    }

    private long nanosFor(long bytes) {
        return (long) ((double) bytes * NANOS_PER_SECOND / bytesPerSecond);
    }
}

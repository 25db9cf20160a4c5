package io.mlog.core.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Produce requests that wait for the high watermark to pass their records (Kafka: the produce
 * purgatory), in the order of their end offsets. Owned by the partition's lock; callers pass the
 * time. The list is linked through its elements, so an empty one is a single object.
 *
 * @param <T> a waiting request, returned when its wait is over
 */
public final class WaitingProduces<T> {
    private final int limit;
    private @Nullable Waiting<T> first;
    private @Nullable Waiting<T> last;
    private int size;

    private static final class Waiting<T> {
        final long endOffset;
        final long deadlineMs;
        final T request;
        @Nullable Waiting<T> next;

        Waiting(long endOffset, long deadlineMs, T request) {
            this.endOffset = endOffset;
            this.deadlineMs = deadlineMs;
            this.request = request;
        }
    }

    /** At most {@code limit} requests wait at a time. */
    public WaitingProduces(int limit) {
        this.limit = limit;
    }

    /** Number of waiting requests. */
    public int size() {
        return size;
    }

    /** Whether the limit of waiting requests is reached. */
    public boolean full() {
        return size >= limit;
    }

    /**
     * Parks a request until the high watermark reaches {@code endOffset}.
     *
     * @param endOffset one past the request's last offset
     * @param deadlineMs time from which {@link #expire} returns the request
     * @throws IllegalStateException when {@link #full}
     */
    public void park(long endOffset, long deadlineMs, T request) {
        if (full()) {
            throw new IllegalStateException(
                    "the limit of " + limit + " waiting produce requests is reached");
        }
        Waiting<T> added = new Waiting<>(endOffset, deadlineMs, request);
        Waiting<T> before = last;
        if (before != null && before.endOffset > endOffset) {
            before = lastUpTo(endOffset); // a duplicate waits for earlier records
        }
        added.next = before == null ? first : before.next;
        link(before, added);
        if (added.next == null) {
            last = added;
        }
        size++;
    }

    private @Nullable Waiting<T> lastUpTo(long endOffset) {
        Waiting<T> found = null;
        for (Waiting<T> at = first; at != null && at.endOffset <= endOffset; at = at.next) {
            found = at;
        }
        return found;
    }

    /** Takes out, in order, the requests whose records are all below {@code highWatermark}. */
    public List<T> release(long highWatermark) {
        List<T> released = new ArrayList<>(1);
        while (first != null && first.endOffset <= highWatermark) {
            released.add(remove(null, first));
        }
        return released;
    }

    /** Takes out the requests whose deadline is at or before {@code nowMs}. */
    public List<T> expire(long nowMs) {
        List<T> expired = new ArrayList<>();
        Waiting<T> before = null;
        for (Waiting<T> at = first; at != null; at = at.next) {
            if (at.deadlineMs <= nowMs) {
                expired.add(remove(before, at));
            } else {
                before = at;
            }
        }
        return expired;
    }

    /** The earliest deadline of the waiting requests, empty when there are none. */
    public OptionalLong nextDeadlineMs() {
        long earliest = Long.MAX_VALUE;
        for (Waiting<T> at = first; at != null; at = at.next) {
            earliest = Math.min(earliest, at.deadlineMs);
        }
        return first == null ? OptionalLong.empty() : OptionalLong.of(earliest);
    }

    /** Takes all requests out, for a partition that stops serving. */
    public List<T> drain() {
        return release(Long.MAX_VALUE);
    }

    private T remove(@Nullable Waiting<T> before, Waiting<T> removed) {
        link(before, removed.next);
        if (removed.next == null) {
            last = before;
        }
        size--;
        return removed.request;
    }

    /** Makes {@code next} follow {@code before}, or begin the list if that is null. */
    private void link(@Nullable Waiting<T> before, @Nullable Waiting<T> next) {
        if (before == null) {
            first = next;
        } else {
            before.next = next;
        }
    }
}

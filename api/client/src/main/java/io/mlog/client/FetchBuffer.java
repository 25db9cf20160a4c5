package io.mlog.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Fetched records that wait for a poll: the event loop adds them, the consumer's thread takes them.
 * Readers stop fetching when it is full, see {@link #hasRoom}.
 */
final class FetchBuffer {
    private final LinkedBlockingQueue<ConsumerEvent> queue = new LinkedBlockingQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final long capacity;

    /** The readers that have found no room. Owned by the event loop. */
    private final Set<PartitionReader> blocked = new LinkedHashSet<>();

    FetchBuffer(long capacity) {
        this.capacity = capacity;
    }

    boolean hasRoom() {
        return bytes.get() < capacity;
    }

    /** Has the next {@link #resumeReaders} call this reader. On the event loop. */
    void awaitRoom(PartitionReader reader) {
        blocked.add(reader);
    }

    /** Lets the readers fetch that have waited for room. On the event loop. */
    void resumeReaders() {
        if (hasRoom() && !blocked.isEmpty()) {
            List<PartitionReader> all = List.copyOf(blocked);
            blocked.clear();
            all.forEach(PartitionReader::read);
        }
    }

    void put(ConsumerEvent delivery) {
        bytes.addAndGet(delivery.bytes());
        queue.add(delivery);
    }

    /** The next event, or null when none arrives in time. */
    @Nullable ConsumerEvent take(long timeoutNanos) throws InterruptedException {
        ConsumerEvent next = queue.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (next != null) {
            bytes.addAndGet(-next.bytes());
        }
        return next;
    }
}

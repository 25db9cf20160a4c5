package io.mlog.partitions;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fetches that wait for news of a partition. Each is called once, after the partition's lock is
 * released, and then removed. Guarded by that lock.
 */
final class FetchWaiters {
    private final DeferredActions actions;

    /** Null until a fetch waits, which never happens in most partitions. */
    private @Nullable Map<AdvanceListener, Seen> waiting;

    private record Seen(long logEnd, long highWatermark) {}

    FetchWaiters(DeferredActions actions) {
        this.actions = actions;
    }

    /** Lets a consumer's fetch wait for any news. */
    void add(AdvanceListener fetch) {
        add(fetch, -1, -1);
    }

    /**
     * Lets a follower's fetch wait for records, or for a high watermark that the follower does not
     * know.
     */
    void add(AdvanceListener fetch, long seenLogEnd, long toldHighWatermark) {
        if (waiting == null) {
            waiting = new LinkedHashMap<>();
        }
        waiting.put(fetch, new Seen(seenLogEnd, toldHighWatermark));
    }

    void remove(AdvanceListener fetch) {
        if (waiting != null) {
            waiting.remove(fetch);
        }
    }

    /** Wakes the fetches that have not seen these offsets. */
    void wake(long logEnd, long highWatermark) {
        if (waiting == null || waiting.isEmpty()) {
            return;
        }
        for (Iterator<Map.Entry<AdvanceListener, Seen>> all = waiting.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<AdvanceListener, Seen> next = all.next();
            Seen seen = next.getValue();
            if (logEnd > seen.logEnd || highWatermark > seen.highWatermark) {
                AdvanceListener woken = next.getKey();
                all.remove();
                actions.add(woken::advanced);
            }
        }
    }

    /** Wakes all waiting fetches. */
    void wakeAll() {
        if (waiting != null && !waiting.isEmpty()) {
            waiting.keySet().forEach(woken -> actions.add(woken::advanced));
            waiting.clear();
        }
    }
}

package io.mlog.storage;

import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects the logs of a data directory that have moved, so that periodic tasks need not visit the
 * idle ones. Guarded by its monitor, which a busy log takes only once after each {@link
 * Watch#take}.
 */
public final class MovedLogs {
    private final LongAdder moves = new LongAdder();
    private final List<Watch> watches = new ArrayList<>();

    /** While this is unchanged, every watch still has the logs that were reported with it. */
    private volatile long generation;

    MovedLogs() {}

    /** The moved logs that one task has not seen yet. */
    public final class Watch {
        private Set<TopicPartition> moved = new HashSet<>();

        private Watch() {}

        /** Returns the logs that have moved since the last call. Read their offsets afterwards. */
        public Set<TopicPartition> take() {
            synchronized (MovedLogs.this) {
                generation++;
                Set<TopicPartition> taken = moved;
                moved = new HashSet<>();
                return taken;
            }
        }
    }

    /** Starts to collect for a task that runs as long as the data directory is open. */
    public synchronized Watch watch() {
        generation++;
        Watch watch = new Watch();
        watches.add(watch);
        return watch;
    }

    /** Number of moves of all logs so far. */
    public long count() {
        return moves.sum();
    }

    /** The action for the log's writer to run after each move. */
    Runnable reporter(TopicPartition name) {
        return new Runnable() {
            private long reported = -1;

            @Override
            public void run() {
                moves.increment();
                if (reported != generation) {
                    reported = report(name);
                }
            }
        };
    }

    private synchronized long report(TopicPartition name) {
        watches.forEach(watch -> watch.moved.add(name));
        return generation;
    }
}

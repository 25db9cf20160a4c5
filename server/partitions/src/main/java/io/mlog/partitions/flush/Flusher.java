package io.mlog.partitions.flush;

import java.util.List;

/** Makes appended records durable, off the thread that appended them. */
public interface Flusher extends AutoCloseable {
    /**
     * Asks for {@link FlushTarget#flush} of everything appended to {@code target} so far; when
     * called again before that flush has begun, one flush serves both calls. Any thread; does not
     * wait, and never flushes on the caller's thread, which may hold the target's lock.
     */
    void schedule(FlushTarget target);

    /** The same for the partitions of one request. The list is used only during the call. */
    default void scheduleAll(List<FlushTarget> targets) {
        targets.forEach(this::schedule);
    }

    /** Finishes the requested flushes, then ends; waits for that. */
    @Override
    default void close() {}
}

package io.mlog.partitions.flush;

import io.mlog.services.runtime.WakeUps;

/** Makes appended records durable, off the thread that appended them. */
public interface Flusher extends WakeUps.Receiver<FlushTarget>, AutoCloseable {
    /**
     * Asks for {@link FlushTarget#flush} of everything appended to {@code target} so far; when
     * called again before that flush has begun, one flush serves both calls. Any thread; does not
     * wait, and never flushes on the caller's thread, which may hold the target's lock.
     */
    @Override
    void schedule(FlushTarget target);

    /** Finishes the requested flushes, then ends; waits for that. */
    @Override
    default void close() {}
}

package io.mlog.storage.compaction;

/** How fast a compaction may go, and whether it may go on. Called by the thread that runs it. */
@FunctionalInterface
public interface CompactionPace {
    /**
     * Reports {@code bytes} more read or written. May block for a while.
     *
     * @return false to stop the compaction; finished segments stay
     */
    boolean passed(long bytes);
}

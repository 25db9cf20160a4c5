package io.mlog.storage.compaction;

/** A compaction was stopped or cannot go on, though the log is not damaged. */
final class CompactionStoppedException extends Exception {
    private static final long serialVersionUID = 1L;

    CompactionStoppedException(String reason) {
        super(reason);
    }
}

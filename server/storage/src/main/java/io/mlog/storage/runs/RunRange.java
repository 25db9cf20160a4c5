package io.mlog.storage.runs;

import io.mlog.storage.compaction.CleanerOffset;

/**
 * The records that a run covers, and the state in which its writer saw them.
 *
 * @param lastEpoch the leader epoch of the last offset; -1 if only the remote store had it
 * @param decided whether every transaction in the range had ended, so that the run has no entries
 *     of aborted records
 * @param cleaned how far the log was compacted before the records were read
 */
public record RunRange(
        long startOffset, long endOffset, int lastEpoch, boolean decided, CleanerOffset cleaned) {
    boolean overlaps(long from, long end) {
        return startOffset < end && endOffset > from;
    }
}

package io.mlog.storage.compaction;

/**
 * How a topic's log is compacted.
 *
 * @param minDirtyRatio share of dirty bytes above which a log is cleaned, 0 to 1 ({@code
 *     min.cleanable.dirty.ratio})
 * @param minLagMs how long a segment is not compacted after its last append, at least 0 ({@code
 *     min.compaction.lag.ms})
 * @param maxLagMs how long a segment may stay uncompacted after its first append, whatever the
 *     ratio, at least 1 ({@code max.compaction.lag.ms})
 * @param deleteRetentionMs how long a tombstone is kept after it was first cleaned, at least 0
 *     ({@code delete.retention.ms})
 * @param tombstonesNeededFrom offset from which tombstones stay after that time too
 */
public record CompactionConfig(
        double minDirtyRatio,
        long minLagMs,
        long maxLagMs,
        long deleteRetentionMs,
        long tombstonesNeededFrom) {
    public CompactionConfig(
            double minDirtyRatio, long minLagMs, long maxLagMs, long deleteRetentionMs) {
        this(minDirtyRatio, minLagMs, maxLagMs, deleteRetentionMs, Long.MAX_VALUE);
    }

    public CompactionConfig {
        boolean possible =
                minDirtyRatio >= 0
                        && minDirtyRatio <= 1
                        && minLagMs >= 0
                        && maxLagMs >= 1
                        && deleteRetentionMs >= 0;
        if (!possible) {
            throw new IllegalArgumentException(
                    "invalid compaction settings: min.cleanable.dirty.ratio "
                            + minDirtyRatio
                            + ", min.compaction.lag.ms "
                            + minLagMs
                            + ", max.compaction.lag.ms "
                            + maxLagMs
                            + ", delete.retention.ms "
                            + deleteRetentionMs);
        }
    }

    public CompactionConfig keepingTombstonesFrom(long offset) {
        return new CompactionConfig(minDirtyRatio, minLagMs, maxLagMs, deleteRetentionMs, offset);
    }
}

package io.mlog.storage.inspect;

/**
 * The totals of a {@link DirectoryCheck}.
 *
 * @param bytes of log
 * @param findings number reported; 0: the directory is sound
 * @param notes number reported
 */
public record CheckTotals(
        int partitions, int segments, long batches, long bytes, long findings, long notes) {}

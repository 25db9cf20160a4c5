package io.mlog.partitions.keys;

/**
 * The log as a {@link KeyReader} has seen it.
 *
 * @param generation of the runs; it changes when records are replaced
 * @param endOffset the log end offset when the read began
 */
public record ReadPosition(int leaderEpoch, long generation, long endOffset) {}

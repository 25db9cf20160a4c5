package io.mlog.oracle;

/**
 * What DescribeTransactions tells of an id, but for the partitions, which records and markers show.
 */
record Description(String state, long producerId, short epoch, int timeoutMs, long startMs) {}

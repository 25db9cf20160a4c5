package io.mlog.services.cluster;

/**
 * The directory of a broker's logs.
 *
 * @param totalBytes size of its disk
 * @param usableBytes how much of that can still be written
 */
public record LogDirectory(String path, long totalBytes, long usableBytes) {}

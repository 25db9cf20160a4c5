package io.mlog.benchmarks;

/**
 * The throughput and latencies that a client measured. Latencies that it did not measure are NaN.
 */
record ClientResult(double recordsPerSecond, double p50Ms, double p99Ms, double longestMs) {}

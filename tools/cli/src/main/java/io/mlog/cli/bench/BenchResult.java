package io.mlog.cli.bench;

import java.util.Optional;

/**
 * The result of a run. The names are those of the JSON output.
 *
 * @param seconds length of the measurement, without the warm-up
 * @param recordsPerSecond acknowledged during the measurement
 * @param sent in the whole run, like the following counts
 * @param notSent records that were due, but that the producer had not reached at the end
 * @param failed records that were not acknowledged in time
 * @param firstFailure why the first of those failed
 * @param endToEndLatency empty without consumers, like {@code check}
 */
record BenchResult(
        String type,
        double seconds,
        long recordsPerSecond,
        long bytesPerSecond,
        long sent,
        long notSent,
        long acknowledged,
        long failed,
        Optional<String> firstFailure,
        long read,
        Latencies.Summary acknowledgementLatency,
        Optional<Latencies.Summary> endToEndLatency,
        Optional<DeliveryCheck.Faults> check) {
    /** Whether records were acknowledged, and none of them was missing, duplicated or reordered. */
    boolean passed() {
        return acknowledged > 0 && check.filter(faults -> !faults.isNone()).isEmpty();
    }
}

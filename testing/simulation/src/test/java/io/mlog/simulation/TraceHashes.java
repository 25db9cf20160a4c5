package io.mlog.simulation;

import java.util.Arrays;
import java.util.StringJoiner;

/** Prints the trace hashes of some seeds, for another process to compare. */
final class TraceHashes {
    private static final int EVENTS = 500;

    private TraceHashes() {}

    public static void main(String[] args) {
        System.out.println(of(Arrays.stream(args).mapToLong(Long::parseLong).toArray()));
    }

    /** Takes the first and the last seed of each range. */
    static String of(long... ranges) {
        StringJoiner hashes = new StringJoiner(" ");
        for (int i = 0; i < ranges.length; i += 2) {
            for (long seed = ranges[i]; seed <= ranges[i + 1]; seed++) {
                hashes.add(
                        Long.toHexString(
                                Simulation.run(seed, EVENTS, false, new Counts()).traceHash()));
            }
        }
        return hashes.toString();
    }
}

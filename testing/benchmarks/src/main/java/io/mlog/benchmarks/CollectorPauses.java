package io.mlog.benchmarks;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The longest pauses of this JVM's collector with a heap that is as full of small objects as the
 * memory budget allows, while short-lived garbage is allocated and the live objects are replaced.
 * It has no dependencies: run this file with {@code java -Xms64m -Xmx2g -XX:+UseSerialGC}.
 */
public final class CollectorPauses {
    private static final double LIVE_FRACTION = 0.5;
    private static final int ENTRY_BYTES = 128;
    private static final int ROW = 1024;
    private static final int GARBAGE_BYTES = 1024;

    /** Replacing the state once makes the collector clean the old generation. */
    private static final int REPLACEMENTS = 1;

    private record Entry(long offset, long timestampMs, byte[] key) {}

    private CollectorPauses() {}

    public static void main(String[] arguments) {
        int rows = (int) (Runtime.getRuntime().maxMemory() * LIVE_FRACTION / ENTRY_BYTES / ROW);
        Entry[][] live = new Entry[rows][ROW];
        for (Entry[] row : live) {
            Arrays.setAll(row, i -> new Entry(i, i, new byte[72]));
        }
        byte[][] garbage = new byte[ROW][];
        SplittableRandom random = new SplittableRandom(1);
        long begun = System.nanoTime();
        long last = begun;
        long longest = 0;
        for (int step = 0; step < REPLACEMENTS * rows; step++) {
            Entry[] row = live[random.nextInt(rows)];
            for (int i = 0; i < ROW; i++) {
                row[i] = new Entry(i, last, new byte[72]);
                garbage[i] = new byte[GARBAGE_BYTES];
            }
            long now = System.nanoTime();
            longest = Math.max(longest, now - last);
            last = now;
        }
        System.out.printf(
                "live %d MiB, longest pause %d ms, total %d ms%n",
                ((long) live.length * ROW * ENTRY_BYTES) >> 20,
                longest / 1_000_000,
                (last - begun) / 1_000_000);
    }
}

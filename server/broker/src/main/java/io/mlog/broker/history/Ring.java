package io.mlog.broker.history;

import java.util.Arrays;

/**
 * The values of the latest intervals. An interval's number is its start time divided by its length.
 * Not thread-safe.
 */
final class Ring {
    private final float[] values;
    private final float blank;
    private long newest;

    Ring(int intervals, float blank) {
        this.values = new float[intervals];
        this.blank = blank;
        Arrays.fill(values, blank);
    }

    float get(long interval) {
        return interval <= newest && interval > newest - values.length
                ? values[index(interval)]
                : blank;
    }

    /** The interval must not be older than the newest one. */
    void set(long interval, float value) {
        for (long skipped = Math.max(newest + 1, interval - values.length);
                skipped < interval;
                skipped++) {
            values[index(skipped)] = blank;
        }
        newest = interval;
        values[index(interval)] = value;
    }

    private int index(long interval) {
        return Math.floorMod(interval, values.length);
    }
}

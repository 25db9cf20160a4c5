package io.mlog.scale;

import java.time.Duration;

/**
 * Sets how much work a test does, from the system property {@code mlog.scale}. At 0, the default, a
 * test uses its size for CI. At 1, which {@code make test-slow} sets, it uses its full size. Values
 * in between interpolate. Tag a test that uses this class {@code scaled}.
 */
public final class Scale {
    private static final double SCALE = Double.parseDouble(System.getProperty("mlog.scale", "0"));

    static {
        if (!(SCALE >= 0 && SCALE <= 1)) {
            throw new IllegalArgumentException("mlog.scale must be from 0 to 1, not " + SCALE);
        }
    }

    private Scale() {}

    public static int of(int ci, int full) {
        return Math.toIntExact(of((long) ci, (long) full));
    }

    public static long of(long ci, long full) {
        return ci + Math.round(SCALE * (full - ci));
    }

    public static Duration of(Duration ci, Duration full) {
        return Duration.ofMillis(of(ci.toMillis(), full.toMillis()));
    }

    /** Returns {@code fixed}, unless the system property {@code mlog.seed} gives another seed. */
    public static long seed(long fixed) {
        return Long.getLong("mlog.seed", fixed);
    }
}

package io.mlog.model;

/**
 * The format of a measured duration in commands and findings. The console has the same format.
 *
 * @hidden For mlog's own modules.
 */
public final class Elapsed {
    private Elapsed() {}

    /**
     * For example {@code 400 ms}, {@code 45 s}, {@code 3 min}, {@code 50 h} or {@code 4 d}. Rounds
     * down.
     */
    public static String of(long ms) {
        long seconds = Math.max(0, ms) / 1000;
        if (ms > 0 && seconds == 0) {
            return ms + " ms";
        }
        if (seconds < 3600) {
            return seconds < 60 ? seconds + " s" : seconds / 60 + " min";
        }
        return seconds < 72 * 3600 ? seconds / 3600 + " h" : seconds / 86_400 + " d";
    }
}

package io.mlog.core.access;

import java.util.LinkedHashMap;

/**
 * Makes guessing a password slow, over however many connections. Each failure of a user from a host
 * takes a turn, and every verdict for those two waits for the turns before it, a success too: its
 * quickness would tell. One thread at a time.
 */
public final class GuessingPace {
    /** What a failure takes. */
    public static final long TURN_MS = 250;

    /** An attempt that would wait longer is not judged, whatever its password. */
    static final long MAX_WAIT_MS = 5000;

    private static final int MAX_REMEMBERED = 10_000;

    private final LinkedHashMap<String, Long> freeAtMs = new LinkedHashMap<>();

    /**
     * What the client is told, and after how long.
     *
     * @param judged false when too many attempts wait: the client must not learn whether the
     *     password was correct
     */
    public record Verdict(boolean accepted, long waitMs, boolean judged) {
        public Verdict(boolean accepted, long waitMs) {
            this(accepted, waitMs, true);
        }
    }

    /** Takes an attempt whose password is {@code right} or not. */
    public Verdict attempt(String user, String host, boolean right, long nowMs) {
        String key = host + " " + user;
        long waitMs = Math.max(0, freeAtMs.getOrDefault(key, nowMs) - nowMs);
        if (waitMs >= MAX_WAIT_MS) {
            return new Verdict(false, TURN_MS, false);
        }
        if (right) {
            return new Verdict(true, waitMs);
        }
        freeAtMs.putLast(key, nowMs + waitMs + TURN_MS);
        if (freeAtMs.size() > MAX_REMEMBERED) {
            freeAtMs.pollFirstEntry();
        }
        return new Verdict(false, waitMs + TURN_MS);
    }
}

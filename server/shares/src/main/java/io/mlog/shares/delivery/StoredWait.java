package io.mlog.shares.delivery;

/**
 * The delivery states that mark a stored range as waiting for a retry. Kafka's states are not
 * negative, and its coordinator keeps the higher of two states with the same delivery count. Every
 * later change of a record therefore replaces the mark.
 *
 * <pre>
 * -1       waits for the group's backoff
 * -2 - n   waits for the delay of its release, which was at most 100 ms * 1.12^n
 * </pre>
 */
final class StoredWait {
    private static final byte BACKOFF = -1;
    private static final byte SHORTEST = -2;
    private static final double SHORTEST_MS = 100;
    private static final double STEP = 1.12;

    private StoredWait() {}

    static boolean isWaiting(byte state) {
        return state < 0;
    }

    /** Rounds the delay up. A negative delay stands for the group's backoff. */
    static byte state(int delayMs) {
        byte state = BACKOFF;
        while (delayMs(state) < delayMs && state > Byte.MIN_VALUE) {
            state--;
        }
        return state;
    }

    /** Negative for the group's backoff. */
    static int delayMs(byte state) {
        return state == BACKOFF ? -1 : (int) (SHORTEST_MS * StrictMath.pow(STEP, SHORTEST - state));
    }
}

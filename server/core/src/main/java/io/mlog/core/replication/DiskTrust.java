package io.mlog.core.replication;

/**
 * Whether a broker may count on its disk for the partitions that it shares with others. A disk
 * loses that trust when it has taken no write for {@value #PATIENCE_MS} ms, and regains it when it
 * has taken all writes for as long: a disk that stops now and then must not move leaders each time.
 *
 * <table>
 * <caption>Verdicts</caption>
 * <tr><th>verdict</th><th>when the disk</th><th>next</th></tr>
 * <tr><td>SOUND</td><td>takes writes</td><td>FULL, STALLED</td></tr>
 * <tr><td>FULL</td><td>has had no space for so long</td><td>SOUND, STALLED</td></tr>
 * <tr><td>STALLED</td><td>has not finished one write for so long</td><td>SOUND, FULL</td></tr>
 * </table>
 *
 * <p>Owned by the thread that calls {@link #look}, a few times a second. A pause of the whole
 * process does not count against the disk.
 */
public final class DiskTrust {
    /** How long the disk may take no write. */
    public static final long PATIENCE_MS = 5000;

    /** In place of the number of a write: none is running. */
    public static final long NO_WRITE = 0;

    /** A write that takes longer shows that the disk has not recovered. */
    private static final long SLOW_MS = 1000;

    /** The state of the disk. */
    public enum Verdict {
        SOUND,
        FULL,
        STALLED
    }

    private final MonotonicClock time;
    private Verdict verdict = Verdict.SOUND;
    private long write = NO_WRITE;
    private long writeSeenMs;
    private long spaceSeenMs;
    private long troubleSeenMs;

    /** A disk that is sound until it is seen to be otherwise. */
    public DiskTrust(long nowMs) {
        this.time = new MonotonicClock(nowMs, SLOW_MS);
    }

    /**
     * Takes the present state of the disk.
     *
     * @param oldestWrite unique number of the write that has been running longest; {@link
     *     #NO_WRITE} when none is
     * @param full whether there is no space for records
     */
    public Verdict look(long oldestWrite, boolean full, long nowMs) {
        long now = time.at(nowMs);
        if (oldestWrite != write) {
            write = oldestWrite;
            writeSeenMs = now;
        }
        if (!full) {
            spaceSeenMs = now;
        }
        long writesMs = write == NO_WRITE ? 0 : now - writeSeenMs;
        if (full || writesMs >= SLOW_MS) {
            troubleSeenMs = now;
        }
        if (writesMs >= PATIENCE_MS) {
            verdict = Verdict.STALLED;
        } else if (now - spaceSeenMs >= PATIENCE_MS) {
            verdict = Verdict.FULL;
        } else if (now - troubleSeenMs >= PATIENCE_MS) {
            verdict = Verdict.SOUND;
        }
        return verdict;
    }
}

package io.mlog.core.replication;

/**
 * Classifies the speed of a disk by the duration of its writes. Slow and healthy are far apart, so
 * brokers that share a disk are not seen as one slow and one healthy broker.
 *
 * <table>
 * <caption>Speeds</caption>
 * <tr><th>speed</th><th>when</th></tr>
 * <tr><td>SLOW</td><td>slow writes have followed each other for 10 s</td></tr>
 * <tr><td>RECOVERING</td><td>after SLOW, until no write has been slow for 30 s. Each relapse
 * doubles that time, up to 16 minutes.</td></tr>
 * <tr><td>HEALTHY</td><td>otherwise, if nearly all writes of the last 10 s were quick</td></tr>
 * <tr><td>UNCERTAIN</td><td>otherwise</td></tr>
 * </table>
 *
 * <p>Owned by the thread that calls {@link #look} every half second. A pause of the whole process
 * is evidence of neither a slow nor a healthy disk.
 */
public final class DiskPace {
    /** How long a disk is observed before it counts as slow or as healthy. */
    public static final long OBSERVE_MS = 10_000;

    /** A write that is seen twice is not quick, and one that is seen three times is slow. */
    private static final long QUICK_MS = 400;

    private static final long SLOW_MS = 900;

    /** A longer time without a slow write ends a series. An idle broker writes once a second. */
    private static final long GAP_MS = 3000;

    /** A series needs this many writes, because a single stall is a case for {@link DiskTrust}. */
    private static final int MIN_SERIES_WRITES = 3;

    /** The looks of the last {@link #OBSERVE_MS}, as a mask. */
    private static final int RECENT_LOOKS = (1 << 20) - 1;

    /** A busy disk has an occasional long fsync. A slow disk causes at least six doubts. */
    private static final int MAX_DOUBTS = 2;

    /** {@code Retry} is not used, because the core module cannot depend on services. */
    private static final long MIN_RECOVERY_MS = 30_000;

    private static final long MAX_RECOVERY_MS = 32 * MIN_RECOVERY_MS;
    private static final long PAUSE_MS = 1000;

    /** See the table above. */
    public enum Speed {
        HEALTHY,
        UNCERTAIN,
        SLOW,
        RECOVERING
    }

    private record Look(long newestWrite, long timeMs) {
        static final Look NONE = new Look(DiskTrust.NO_WRITE, 0);
    }

    private final MonotonicClock time;
    private long write = DiskTrust.NO_WRITE;
    private long writeSeenMs;

    // Overlapping writes are each the oldest only briefly. These date them by their beginning.
    private Look previous = Look.NONE;
    private Look beforePrevious = Look.NONE;

    /** One bit for each recent look that found a pause, or a write that was not quick. */
    private int doubts = RECENT_LOOKS;

    private long slowWrite = DiskTrust.NO_WRITE;
    private long slowWriteMs;
    private long seriesStartMs;
    private int seriesWrites;
    private boolean distrusted;
    private long recoveryMs = MIN_RECOVERY_MS;
    private long recoveredMs = -MAX_RECOVERY_MS;

    /** A disk about which nothing is known. */
    public DiskPace(long nowMs) {
        this.time = new MonotonicClock(nowMs, PAUSE_MS);
    }

    /**
     * Takes the state of the writes, whose numbers rise.
     *
     * @param oldestWrite the oldest running write, as for {@link DiskTrust#look}
     * @param newestWrite the last write that has begun, whether or not it has ended
     */
    public Speed look(long oldestWrite, long newestWrite, long nowMs) {
        long before = time.latest();
        long now = time.at(nowMs);
        boolean paused = now - before >= PAUSE_MS;
        if (paused) {
            previous = Look.NONE;
            beforePrevious = Look.NONE;
        }
        if (oldestWrite != write || oldestWrite == DiskTrust.NO_WRITE || paused) {
            write = oldestWrite;
            writeSeenMs = firstSeenMs(now);
        }
        beforePrevious = previous;
        previous = new Look(newestWrite, now);
        boolean doubt = paused || now - writeSeenMs >= QUICK_MS;
        doubts = ((doubts << 1) | (doubt ? 1 : 0)) & RECENT_LOOKS;
        if (now - slowWriteMs > GAP_MS) {
            seriesWrites = 0;
        }
        if (now - writeSeenMs >= SLOW_MS) {
            extendSeries(now);
        }
        return speed(now);
    }

    private long firstSeenMs(long now) {
        if (write == DiskTrust.NO_WRITE || write > previous.newestWrite()) {
            return now;
        }
        return write > beforePrevious.newestWrite() ? previous.timeMs() : beforePrevious.timeMs();
    }

    private void extendSeries(long now) {
        if (seriesWrites == 0) {
            seriesStartMs = writeSeenMs;
        }
        if (seriesWrites == 0 || write != slowWrite) {
            seriesWrites++;
        }
        slowWrite = write;
        slowWriteMs = now;
    }

    private Speed speed(long now) {
        if (seriesWrites >= MIN_SERIES_WRITES && slowWriteMs - seriesStartMs >= OBSERVE_MS) {
            if (!distrusted) {
                boolean relapse = now - recoveredMs < MAX_RECOVERY_MS;
                recoveryMs = relapse ? Math.min(2 * recoveryMs, MAX_RECOVERY_MS) : MIN_RECOVERY_MS;
                distrusted = true;
            }
            return Speed.SLOW;
        }
        if (distrusted) {
            if (now - slowWriteMs < recoveryMs) {
                return Speed.RECOVERING;
            }
            distrusted = false;
            recoveredMs = now;
        }
        return Integer.bitCount(doubts) <= MAX_DOUBTS ? Speed.HEALTHY : Speed.UNCERTAIN;
    }
}

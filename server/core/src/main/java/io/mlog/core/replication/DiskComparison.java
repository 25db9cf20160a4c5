package io.mlog.core.replication;

import io.mlog.core.replication.DiskPace.Speed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides which brokers are avoided because of their disks. A broker with a slow disk reports to
 * all others, which respond whether their own disks are healthy. If one is, the slow broker
 * requests in its further reports to be avoided, until its disk has recovered. Brokers with healthy
 * disks send nothing, and a broker that does not respond is not healthy.
 *
 * <p>Owned by one thread. Times are monotonic.
 */
public final class DiskComparison {
    /** A broker is avoided for so long after its last request. */
    private static final long AVOID_MS = 10_000;

    /** A broker counts as healthy for so long after a report was sent to it. */
    private static final long HEALTHY_MS = 3000;

    private final int self;
    private final Map<Integer, Long> avoidedUntilMs = new HashMap<>();
    private final Map<Integer, Long> heirUntilMs = new HashMap<>();
    private Speed speed = Speed.UNCERTAIN;
    private boolean avoided;

    public DiskComparison(int self) {
        this.self = self;
    }

    /** Takes the speed of this broker's disk. */
    public void measured(Speed now) {
        speed = now;
        avoided &= now == Speed.SLOW || now == Speed.RECOVERING;
    }

    /** Whether this broker has to send reports. */
    public boolean reports() {
        return speed == Speed.SLOW || avoided;
    }

    /** Whether the reports request that this broker be avoided. */
    public boolean isAvoided() {
        return avoided;
    }

    /** Takes the response to a report that had {@link #isAvoided} as {@code requested}. */
    public void responded(int broker, boolean healthy, boolean requested, long sentMs) {
        // On a shared disk, another broker may finish its recovery first. That moves nothing.
        avoided |= healthy && speed == Speed.SLOW;
        if (healthy && requested) {
            heirUntilMs.put(broker, sentMs + HEALTHY_MS);
        } else {
            heirUntilMs.remove(broker);
        }
    }

    /** Another broker has requested to be avoided. */
    public void avoid(int broker, long nowMs) {
        avoidedUntilMs.put(broker, nowMs + AVOID_MS);
    }

    /** What the partitions act on. */
    public SlowDisks disks(long nowMs) {
        avoidedUntilMs.values().removeIf(untilMs -> nowMs >= untilMs);
        heirUntilMs.values().removeIf(untilMs -> nowMs >= untilMs || !avoided);
        Set<Integer> all = new HashSet<>(avoidedUntilMs.keySet());
        if (avoided) {
            all.add(self);
        }
        return new SlowDisks(all, heirUntilMs.keySet());
    }
}

package io.mlog.admin;

import io.mlog.protocol.ListGroups;
import java.util.Comparator;

/**
 * A group's lag, found with a fraction of the work of {@link Inspector#lag}.
 *
 * @param records the lag in records; for a share group, all offsets from its start offsets
 * @param waitingMs the highest time lag of up to two partitions; 0 unless it was requested
 * @param irregular whether a lag is unknown, or an offset is outside of its log
 * @param committedAtMs the time of the latest commit; 0 if it is unknown
 */
public record LagEstimate(
        ListGroups.Group group,
        long records,
        long waitingMs,
        boolean irregular,
        long committedAtMs) {
    /** A group with a smaller time lag has no warning about it. */
    private static final long SUSPICIOUS_MS = 10_000;

    /** Neither has a group that has not committed for this long. */
    private static final long ABANDONED_MS = 24 * 3_600_000;

    /** Returns an order that starts with the groups that are most likely to have findings. */
    public static Comparator<LagEstimate> mostSuspiciousFirst() {
        long nowMs = System.currentTimeMillis();
        return Comparator.comparing((LagEstimate each) -> each.isSuspicious(nowMs))
                .thenComparingLong(LagEstimate::waitingMs)
                .reversed();
    }

    /** A share group can have findings without any lag. */
    private boolean isSuspicious(long nowMs) {
        return irregular
                || group.groupType().equals("share")
                || (waitingMs > SUSPICIOUS_MS && nowMs - committedAtMs < ABANDONED_MS);
    }
}

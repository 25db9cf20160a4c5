package io.mlog.client;

import io.mlog.protocol.ListGroups;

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
        long committedAtMs) {}

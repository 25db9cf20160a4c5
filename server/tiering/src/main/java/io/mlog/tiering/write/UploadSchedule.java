package io.mlog.tiering.write;

import io.mlog.partitions.Partition;

/** Holds uploads back, or starts them before they are due. Any thread; does not block. */
public interface UploadSchedule {
    /** Leaves every decision to the topic's policy. */
    UploadSchedule BY_POLICY = new UploadSchedule() {};

    /** The limit of a partition whose remote log must not change yet. */
    long HELD = -1;

    /** The offset below which the leader of that epoch may upload, or {@link #HELD}. */
    default long limit(Partition partition, int leaderEpoch) {
        return Long.MAX_VALUE;
    }

    /** Whether waiting records are uploaded whatever their age. */
    default boolean isUrgent(Partition partition) {
        return false;
    }
}

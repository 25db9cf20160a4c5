package io.mlog.core.replication;

import io.mlog.model.OffsetAndEpoch;

/**
 * The end offset of a leader epoch. Consumers ask for it after a change of leaders: records of that
 * epoch that they read beyond its end are no longer in the log (KIP-320). A wrong answer would send
 * a consumer to a wrong offset, so the answer is "none" only for epochs that cannot have existed.
 */
public final class EpochEnd {
    /** There is no such epoch. */
    public static final OffsetAndEpoch NONE = new OffsetAndEpoch(-1, LogComparison.NO_EPOCH);

    private EpochEnd() {}

    /**
     * The largest epoch at or below {@code asked} and its end; for an epoch older than the whole
     * log the answer is that epoch, ending where the log's first epoch began, since nothing more is
     * known.
     *
     * @param knownEnd the largest epoch of the log's records at or below {@code asked} and its end,
     *     {@link #NONE} when there is none
     * @param first the first epoch of the log's records and where it began, {@link #NONE} when
     *     there are none
     * @param leaderEpoch the present epoch, which may have no records yet
     */
    public static OffsetAndEpoch onLeader(
            int asked,
            OffsetAndEpoch knownEnd,
            OffsetAndEpoch first,
            int leaderEpoch,
            long logEndOffset) {
        if (asked < 0 || asked > leaderEpoch) {
            return NONE;
        }
        if (asked == leaderEpoch) {
            return new OffsetAndEpoch(logEndOffset, asked);
        }
        if (!knownEnd.equals(NONE)) {
            return knownEnd;
        }
        return new OffsetAndEpoch(first.equals(NONE) ? logEndOffset : first.offset(), asked);
    }
}

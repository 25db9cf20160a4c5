package io.mlog.core.replication;

import io.mlog.model.OffsetGap;
import java.util.List;

/**
 * A leader's knowledge of a follower.
 *
 * @param inSync whether it is in the committed ISR
 * @param fetchOffset the follower has everything below it; -1 when it has not fetched yet
 * @param sinceCurrentMs how long ago it was last seen to keep up
 */
public record FollowerStatus(int brokerId, boolean inSync, long fetchOffset, long sinceCurrentMs) {
    /** Number of records below {@code logEndOffset} that the follower is not known to have. */
    public long lag(long logEndOffset, List<OffsetGap> gaps) {
        return OffsetGap.records(gaps, Math.max(0, fetchOffset), logEndOffset);
    }
}

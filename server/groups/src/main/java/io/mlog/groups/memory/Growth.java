package io.mlog.groups.memory;

/**
 * What a request adds to the coordinator's state. Each kind may fill the limit of a partition of
 * the offsets topic up to its own percentage, so new state cannot take the room that existing
 * groups need to continue.
 */
public enum Growth {
    /** Anything for a group that does not exist. */
    NEW_GROUP(70),
    /** More offsets, much larger metadata, or more members than usual. */
    LARGER_GROUP(80),
    /** A commit to an existing offset: in a transaction, or with slightly longer metadata. */
    EXISTING_OFFSET(90),
    /** A member of an existing group that restarts or rebalances. */
    RETURNING_MEMBER(100);

    private final int percent;

    Growth(int percent) {
        this.percent = percent;
    }

    /** The part of a partition's limit that this kind may fill. */
    public long of(long limitBytes) {
        return limitBytes / 100 * percent;
    }
}

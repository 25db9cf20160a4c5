package io.mlog.systemtests.memory;

/** Offsets with 4,000 bytes of metadata each, 50 in a group. */
public final class LargeOffsetMetadata {
    private LargeOffsetMetadata() {}

    /** Commits so many offsets; the result counts groups. */
    public static CommitLoad run(String address, int offsets) throws Exception {
        return CommitLoad.run(
                address, "large-", offsets / CommitLoad.PARTITIONS, "m".repeat(4_000));
    }
}

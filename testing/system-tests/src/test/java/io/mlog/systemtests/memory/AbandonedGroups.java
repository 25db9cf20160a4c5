package io.mlog.systemtests.memory;

/** An application that picks a new group id at every start, and commits 50 offsets. */
public final class AbandonedGroups {
    private AbandonedGroups() {}

    /** Commits for so many groups. */
    public static CommitLoad run(String address, int groups) throws Exception {
        return CommitLoad.run(address, "abandoned-", groups, "");
    }
}

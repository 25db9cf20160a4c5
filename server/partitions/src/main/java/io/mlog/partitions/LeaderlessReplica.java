package io.mlog.partitions;

/** The role of a replica without a known leader. */
record LeaderlessReplica(int leaderEpoch, int partitionEpoch) implements Role {
    /** The role before the first image. */
    static final LeaderlessReplica FOR_METADATA = new LeaderlessReplica(-1, -1);

    /** For the log. */
    @Override
    public String toString() {
        return "without a leader after epoch " + leaderEpoch;
    }
}

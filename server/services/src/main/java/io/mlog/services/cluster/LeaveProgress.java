package io.mlog.services.cluster;

/**
 * The progress of a node's removal from the cluster.
 *
 * @param partitions how many still have a replica on the node
 */
public record LeaveProgress(Phase phase, int partitions) {
    /** The phases of the removal. */
    public enum Phase {
        /** Other brokers copy the node's replicas. */
        MOVING,
        /** The node is not a broker any more, but still a member of the metadata quorum. */
        LEAVING,
        /** The node has left. */
        LEFT
    }
}

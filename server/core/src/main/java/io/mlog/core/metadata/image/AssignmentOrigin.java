package io.mlog.core.metadata.image;

import org.jspecify.annotations.Nullable;

/**
 * Who chose the replicas of a partition. Always {@link #CLUSTER} below {@link MetadataLevel} 9.
 *
 * @param pinned an operator chose them explicitly
 * @param movingFor the goal of the reassignment in progress, if the balancer started it
 */
public record AssignmentOrigin(boolean pinned, @Nullable BalanceGoal movingFor) {
    /** The cluster chose the replicas, and the balancer is not moving them. */
    public static final AssignmentOrigin CLUSTER = new AssignmentOrigin(false, null);

    /** An operator chose the replicas, and the balancer is not moving them. */
    public static final AssignmentOrigin OPERATOR = new AssignmentOrigin(true, null);

    /** The same without a move of the balancer. */
    public AssignmentOrigin atRest() {
        return pinned ? OPERATOR : CLUSTER;
    }
}

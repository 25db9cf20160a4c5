package io.mlog.partitions;

import io.mlog.core.replication.FollowerStatus;
import java.util.List;

/**
 * A leader's view of its partition's replicas, for metrics.
 *
 * @param leaderEpoch number of its leadership
 * @param partitionEpoch of the metadata that it uses
 * @param replicas wanted number of replicas, its own included
 * @param inSync size of the committed ISR
 * @param minInSync least size of the ISR at which records are committed
 * @param followers in the order of the replicas
 */
public record LeaderStatus(
        int leaderEpoch,
        int partitionEpoch,
        int replicas,
        int inSync,
        int minInSync,
        List<FollowerStatus> followers) {}

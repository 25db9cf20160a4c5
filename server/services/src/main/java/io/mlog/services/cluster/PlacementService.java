package io.mlog.services.cluster;

import io.mlog.core.metadata.command.CommandResult.PartitionResult;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * The placement of replicas and leaders. Changes go through the metadata log; their futures
 * complete when this broker has applied and acted on them, or fail with {@link
 * io.mlog.model.MlogException}. Any thread; never blocks.
 */
public interface PlacementService {
    /**
     * Moves partitions to other brokers. Completes when the moves are decided, with a result for
     * each one, in their order. The copying continues afterwards, and the metadata shows its
     * progress.
     */
    CompletableFuture<List<PartitionResult>> reassign(List<Reassignment> wishes);

    /**
     * Changes the number of replicas of {@code partitions}; the cluster chooses the brokers.
     * Results as for {@link #reassign}.
     */
    CompletableFuture<List<PartitionResult>> resize(
            String topic, List<Integer> partitions, int replicas);

    /** Lets the balancer move explicitly assigned partitions. Results as for {@link #reassign}. */
    CompletableFuture<List<PartitionResult>> unpin(List<TopicPartition> partitions);

    /** Stops the removal of a node; completes with false if it was not being removed. */
    CompletableFuture<Boolean> cancelLeave(String nodeId);

    /**
     * Elects leaders.
     *
     * @param partitions the results are in their order; empty for all partitions, then only changed
     *     ones have a result
     */
    CompletableFuture<List<PartitionResult>> elect(
            Election election, List<TopicPartition> partitions);

    /** Elects leaders for a client, and writes an audit event for each named topic. */
    default CompletableFuture<List<PartitionResult>> elect(
            Caller caller, Election election, List<TopicPartition> partitions) {
        String what = election.name().toLowerCase(Locale.ROOT) + " election";
        CompletableFuture<List<PartitionResult>> results = elect(election, partitions);
        for (String topic : partitions.stream().map(TopicPartition::topic).distinct().toList()) {
            results = caller.audited(what, Caller.resource(ResourceType.TOPIC, topic), results);
        }
        return partitions.isEmpty() ? caller.audited(what, "all topics", results) : results;
    }

    /**
     * Continues the removal of a node from the cluster, as far as possible now; call it again until
     * the node has left.
     *
     * @param fewerReplicas whether partitions may have fewer replicas afterwards
     */
    CompletableFuture<LeaveProgress> leave(String nodeId, boolean fewerReplicas);
}

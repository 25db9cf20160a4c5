package io.mlog.broker.topics;

import io.mlog.core.metadata.BrokerRemovalPlan;
import io.mlog.core.metadata.balance.ReplicaMoves;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.CommandResult.PartitionResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.LeaveProgress;
import io.mlog.services.cluster.LeaveProgress.Phase;
import io.mlog.services.cluster.PlacementService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Moves partitions, elects leaders and removes nodes, by commands of the metadata log; answers once
 * the reconciler has acted on them here. Work that reads every partition runs on {@code planners}.
 * Holds no state; any thread.
 */
public final class MetadataPlacement implements PlacementService {
    private final MetadataLog log;
    private final MetadataQuorum quorum;
    private final Reconciler reconciler;
    private final DamagedLeads damaged;
    private final Executor planners;

    /**
     * Submits to {@code log}.
     *
     * @param planners bounded, rejecting when full
     */
    public MetadataPlacement(
            MetadataLog log,
            MetadataQuorum quorum,
            Reconciler reconciler,
            DamagedLeads damaged,
            Executor planners) {
        this.log = log;
        this.quorum = quorum;
        this.reconciler = reconciler;
        this.damaged = damaged;
        this.planners = planners;
    }

    @Override
    public CompletableFuture<List<PartitionResult>> reassign(List<Reassignment> wishes) {
        return results(new MetadataCommand.ReassignPartitions(wishes));
    }

    @Override
    public CompletableFuture<List<PartitionResult>> resize(
            String topic, List<Integer> partitions, int replicas) {
        return plan(
                        () -> {
                            TopicImage known =
                                    log.image().topic(topic).orElseThrow(() -> unknown(topic));
                            return new ReplicaMoves(log.image())
                                    .resize(known, Set.copyOf(partitions), replicas);
                        })
                .thenCompose(wishes ->
                        log.image().level() < MetadataLevel.AUTOMATIC_REPLICAS
                                ? results(new MetadataCommand.ResizePartitions(wishes))
                                : results(new MetadataCommand.SetReplicationFactor(wishes)));
    }

    @Override
    public CompletableFuture<List<PartitionResult>> unpin(List<TopicPartition> partitions) {
        return results(new MetadataCommand.UnpinPartitions(partitions));
    }

    @Override
    public CompletableFuture<List<PartitionResult>> elect(
            Election election, List<TopicPartition> partitions) {
        CompletableFuture<Void> ready =
                election == Election.UNCLEAN
                        ? damaged.giveUp(partitions)
                        : CompletableFuture.completedFuture(null);
        return ready.thenCompose(done ->
                results(
                        new MetadataCommand.ElectLeaders(
                                election, partitions, MetadataLimits.CHANGES_AT_ONCE)));
    }

    @Override
    public CompletableFuture<LeaveProgress> leave(String nodeId, boolean fewerReplicas) {
        return plan(() -> BrokerRemovalPlan.next(log.image(), nodeId, fewerReplicas))
                .thenCompose(step -> carryOut(step, nodeId, fewerReplicas));
    }

    @Override
    public CompletableFuture<Boolean> cancelLeave(String nodeId) {
        return log.barrier()
                .thenCompose(_ -> {
                    BrokerImage broker =
                            log.image()
                                    .broker(nodeId)
                                    .orElseThrow(() ->
                                            new MlogException(
                                                    ErrorCode.INVALID_REQUEST,
                                                    "no broker has the node ID '%s'"
                                                            .formatted(nodeId)));
                    return broker.leaving()
                            ? submit(new MetadataCommand.MarkLeaving(broker.id(), false))
                                    .thenApply(_ -> true)
                            : CompletableFuture.completedFuture(false);
                });
    }

    /** Each step makes the next one possible; only a wait, or the end, is answered. */
    private CompletableFuture<LeaveProgress> carryOut(
            BrokerRemovalPlan.Step step, String nodeId, boolean fewerReplicas) {
        return switch (step) {
            case BrokerRemovalPlan.Step.Gone() ->
                    CompletableFuture.completedFuture(outOfQuorum(nodeId));
            case BrokerRemovalPlan.Step.Await(int partitions) ->
                    CompletableFuture.completedFuture(new LeaveProgress(Phase.MOVING, partitions));
            case BrokerRemovalPlan.Step.Move(List<Reassignment> moves) ->
                    results(new MetadataCommand.ResizePartitions(moves))
                            .thenApply(MetadataPlacement::allChanged)
                            .thenCompose(done -> leave(nodeId, fewerReplicas));
            case BrokerRemovalPlan.Step.Mark(int brokerId) ->
                    submit(new MetadataCommand.MarkLeaving(brokerId, true))
                            .thenCompose(done -> leave(nodeId, fewerReplicas));
            case BrokerRemovalPlan.Step.Shutdown(int brokerId, long bootEpoch) ->
                    submit(new MetadataCommand.BeginShutdown(brokerId, bootEpoch))
                            .thenCompose(done -> leave(nodeId, fewerReplicas));
            case BrokerRemovalPlan.Step.Fence(int brokerId, long bootEpoch) ->
                    submit(new MetadataCommand.FenceBroker(brokerId, bootEpoch))
                            .thenCompose(done -> leave(nodeId, fewerReplicas));
            case BrokerRemovalPlan.Step.Forget(int brokerId) ->
                    submit(new MetadataCommand.UnregisterBroker(brokerId))
                            .thenCompose(done -> leave(nodeId, fewerReplicas));
        };
    }

    private LeaveProgress outOfQuorum(String nodeId) {
        boolean member =
                quorum.view().members().stream()
                        .anyMatch(each -> each.id().nodeId().equals(nodeId));
        return new LeaveProgress(member ? Phase.LEAVING : Phase.LEFT, 0);
    }

    /** A refused move would be planned again, and refused again. */
    private static List<PartitionResult> allChanged(List<PartitionResult> results) {
        for (PartitionResult result : results) {
            if (result instanceof PartitionResult.Unchanged(ErrorCode code, String message)) {
                throw new MlogException(code, message);
            }
        }
        return results;
    }

    private CompletableFuture<List<PartitionResult>> results(MetadataCommand command) {
        return submit(command)
                .thenApply(done -> {
                    if (done.outcome()
                            instanceof
                            CommandResult.Outcome.PartitionResults(List<PartitionResult> each)) {
                        return each;
                    }
                    throw new IllegalStateException(
                            "unexpected result of a partition command: " + done.outcome());
                });
    }

    private CompletableFuture<CommandResult.Done> submit(MetadataCommand command) {
        return log.submit(command)
                .thenApply(MetadataPlacement::done)
                .thenCompose(done -> reconciler.actedOn(done.index()).thenApply(image -> done));
    }

    private static CommandResult.Done done(CommandResult result) {
        return switch (result) {
            case CommandResult.Done done -> done;
            case CommandResult.Refused refused -> throw refused.toException();
        };
    }

    private <T> CompletableFuture<T> plan(Supplier<T> plan) {
        try {
            return CompletableFuture.supplyAsync(plan, planners);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "too many reassignment or election requests are pending; retry later"));
        }
    }

    private static MlogException unknown(String topic) {
        return new MlogException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic '" + topic + "'");
    }
}

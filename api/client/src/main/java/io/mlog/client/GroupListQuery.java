package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.ListGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists the groups of all brokers. It waits for coordinators that are being elected or are still
 * loading, and fails at the request's deadline instead of returning an incomplete list. One use.
 */
final class GroupListQuery {
    /** A broker responds only after its coordinator has started. */
    private static final long RESPONSE_MS = 15_000;

    private static final long RETRY_MS = 100;

    private final ClusterCaller caller;
    private final long untilNanos;

    GroupListQuery(ClusterCaller caller) {
        this.caller = caller;
        this.untilNanos =
                caller.clock().getAsLong()
                        + TimeUnit.MILLISECONDS.toNanos(caller.requestDeadline().allowedMs());
    }

    /** The groups, sorted by name. */
    CompletableFuture<List<ListGroups.Group>> run() {
        return caller.call(new DescribeCluster.Request())
                .thenCompose(cluster ->
                        leaderlessPartitions(cluster)
                                .thenApply(GroupListQuery::withoutLeader)
                                .exceptionally(unknown -> failedLeader(cluster, unknown))
                                .thenCompose(obstacle ->
                                        obstacle.map(this::startOver)
                                                .orElseGet(() -> groupsOf(cluster))));
    }

    private CompletableFuture<List<ListGroups.Group>> startOver(String obstacle) {
        return retry(
                this::run,
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "some groups cannot be listed because " + obstacle);
    }

    private static Optional<String> withoutLeader(List<Integer> partitions) {
        return partitions.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "there is no leader for %s %s of %s: start the brokers that host the replicas"
                                .formatted(
                                        partitions.size() == 1 ? "partition" : "partitions",
                                        partitions,
                                        InternalTopics.CONSUMER_OFFSETS));
    }

    /**
     * If the offsets topic cannot be described, the leader of any partition may be a coordinator.
     */
    private static Optional<String> failedLeader(DescribeCluster.Response cluster, Throwable why) {
        if (MlogException.causeOf(why) instanceof MlogException error
                && error.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            return Optional.empty();
        }
        return cluster.nodes().stream()
                .filter(node -> node.state().equals("failed") && node.leads() > 0)
                .findFirst()
                .map(node ->
                        node.id() + " is offline, and no other broker has taken over: start it");
    }

    /** Includes the partitions of a failed broker that is not fenced yet. */
    private CompletableFuture<List<Integer>> leaderlessPartitions(
            DescribeCluster.Response cluster) {
        List<String> asked = liveNodes(cluster).map(DescribeCluster.Node::id).toList();
        return caller.call(new DescribeTopic.Request(InternalTopics.CONSUMER_OFFSETS, false))
                .thenApply(topic ->
                        topic.partitions().stream()
                                .filter(partition ->
                                        partition.leaderNodeId().filter(asked::contains).isEmpty())
                                .map(DescribeTopic.Partition::partition)
                                .toList());
    }

    private static Stream<DescribeCluster.Node> liveNodes(DescribeCluster.Response cluster) {
        return cluster.nodes().stream().filter(node -> !node.state().equals("failed"));
    }

    private CompletableFuture<List<ListGroups.Group>> groupsOf(DescribeCluster.Response cluster) {
        List<DescribeCluster.Node> nodes = liveNodes(cluster).toList();
        CompletableFuture<Stream<ListGroups.Group>> all =
                CompletableFuture.completedFuture(Stream.of());
        for (DescribeCluster.Node node : nodes) {
            all =
                    all.thenCombine(
                            groupsOf(node.addr(), nodes.size() == 1, node.leads() > 0),
                            (some, more) -> Stream.concat(some, more.stream()));
        }
        return all.thenApply(groups ->
                groups.distinct().sorted(Comparator.comparing(ListGroups.Group::group)).toList());
    }

    /** An unreachable broker is left out with a notice, unless it is the only one or a leader. */
    private CompletableFuture<List<ListGroups.Group>> groupsOf(
            HostPort node, boolean alone, boolean leads) {
        return caller.onLoop(() -> caller.once(node, new ListGroups.Request(), RESPONSE_MS))
                .handle((response, failure) -> {
                    if (response instanceof ListGroups.Response listed) {
                        return CompletableFuture.completedFuture(listed.groups());
                    }
                    if (response instanceof ErrorResponse error) {
                        return retry(
                                () -> groupsOf(node, alone, leads),
                                error.code(),
                                node + ": " + error.message());
                    }
                    if (alone) {
                        return CompletableFuture.<List<ListGroups.Group>>failedFuture(failure);
                    }
                    if (leads) {
                        return startOver(
                                "the request to %s failed: %s"
                                        .formatted(
                                                node, MlogException.causeOf(failure).getMessage()));
                    }
                    caller.notice(
                            "the result is incomplete because the request to %s failed: %s"
                                    .formatted(node, MlogException.causeOf(failure).getMessage()));
                    return CompletableFuture.completedFuture(List.<ListGroups.Group>of());
                })
                .thenCompose(groups -> groups);
    }

    private CompletableFuture<List<ListGroups.Group>> retry(
            Supplier<CompletableFuture<List<ListGroups.Group>>> attempt,
            ErrorCode code,
            String message) {
        if (!code.retriable() || caller.clock().getAsLong() - untilNanos >= 0) {
            return CompletableFuture.failedFuture(new MlogException(code, message));
        }
        return CompletableFuture.runAsync(
                        () -> {},
                        CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS))
                .thenCompose(due -> attempt.get());
    }
}

package io.mlog.admin;

import io.mlog.admin.why.ShareProgress;
import io.mlog.admin.why.ShareProgress.DeadLetters;
import io.mlog.admin.why.ShareProgress.Partition;
import io.mlog.client.Chunks;
import io.mlog.client.ClusterCaller;
import io.mlog.client.ClusterQueries;
import io.mlog.client.Deadline;
import io.mlog.client.LiveNodes;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeDeliveries;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.DescribeTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Collects the progress of share groups: the partitions from each group's coordinator, the
 * deliveries from the partition leaders, and the state of the dead-letter topic. What a broker does
 * not report becomes an error inside the result. Blocks; one use.
 */
final class ShareQuery {
    private static final int GROUPS_AT_ONCE = 32;
    private static final int PARTITIONS_PER_REQUEST = 500;

    /** Long enough for a coordinator to start and load its state. */
    private static final long COORDINATOR_MS = 10_000;

    private static final String DEFAULT_PREFIX = "dlq.";

    private final ClusterCaller caller;
    private final LiveNodes nodes;
    private final Map<String, CompletableFuture<DescribeTopic.Response>> topics =
            new ConcurrentHashMap<>();

    /** By node ID. Without it, every further batch of groups would wait for the same broker. */
    private final Map<String, MlogException> unresponsive = new ConcurrentHashMap<>();

    private volatile long patienceMs;

    ShareQuery(ClusterCaller caller, LiveNodes nodes) {
        this.caller = caller;
        this.nodes = nodes;
        this.patienceMs = Math.min(COORDINATOR_MS, caller.requestDeadline().allowedMs());
    }

    List<ShareLag> run(List<DescribeGroup.Response> groups) {
        List<ShareLag> found = new ArrayList<>();
        for (List<DescribeGroup.Response> some : Chunks.of(groups, GROUPS_AT_ONCE)) {
            found.addAll(caller.await(all(some.stream().map(this::describe).toList())));
        }
        return found;
    }

    private CompletableFuture<ShareLag> describe(DescribeGroup.Response group) {
        String name = group.group();
        return caller.call(new DescribeShareOffsets.Request(name), deadline())
                .thenCompose(starts -> partitions(name, starts.partitions()))
                .handle((partitions, failure) ->
                        failure == null
                                ? progress(name, partitions, Optional.empty())
                                : progress(name, List.of(), Optional.of(gaveUp(failure))))
                .thenCompose(progress -> progress)
                .thenApply(progress -> new ShareLag(group, progress));
    }

    private CompletableFuture<ShareProgress> progress(
            String group, List<Partition> partitions, Optional<String> error) {
        return configs(Optional.of(group))
                .thenCompose(configs ->
                        deadLetters(configs)
                                .thenApply(state ->
                                        new ShareProgress(
                                                partitions, error, configs, state, Set.of())));
    }

    private CompletableFuture<List<Partition>> partitions(
            String group, List<DescribeShareOffsets.StartOffset> starts) {
        return all(starts.stream().map(this::route).toList())
                .thenCompose(routes -> {
                    Map<Optional<String>, List<Partition>> byLeader =
                            routes.stream()
                                    .collect(
                                            Collectors.groupingBy(
                                                    Routed::leader,
                                                    Collectors.mapping(
                                                            Routed::partition,
                                                            Collectors.toList())));
                    List<CompletableFuture<List<Partition>>> parts = new ArrayList<>();
                    byLeader.forEach((leader, led) -> {
                        for (List<Partition> some : Chunks.of(led, PARTITIONS_PER_REQUEST)) {
                            parts.add(
                                    leader.map(node -> deliveries(node, group, some))
                                            .orElse(CompletableFuture.completedFuture(some)));
                        }
                    });
                    return all(parts);
                })
                .thenApply(parts ->
                        parts.stream()
                                .flatMap(List::stream)
                                .sorted(Comparator.comparing(Partition::partition))
                                .toList());
    }

    /** A partition and the node ID of the leader to query; without a leader it is final. */
    private record Routed(Partition partition, Optional<String> leader) {}

    private CompletableFuture<Routed> route(DescribeShareOffsets.StartOffset start) {
        Partition partition =
                new Partition(
                        new TopicPartition(start.topic(), start.partition()),
                        start.startOffset(),
                        Optional.empty(),
                        Optional.empty());
        if (start.startOffset() < 0) {
            // A request for its deliveries would fix the start offset, as a first fetch does.
            return CompletableFuture.completedFuture(new Routed(partition, Optional.empty()));
        }
        return topic(start.topic())
                .handle((topic, failure) -> {
                    Optional<String> leader =
                            failure == null && start.partition() < topic.partitions().size()
                                    ? topic.partitions().get(start.partition()).leaderNodeId()
                                    : Optional.empty();
                    String error =
                            failure == null ? "the partition has no leader" : gaveUp(failure);
                    return new Routed(
                            leader.isPresent() ? partition : failed(partition, error), leader);
                });
    }

    private CompletableFuture<List<Partition>> deliveries(
            String leader, String group, List<Partition> led) {
        DescribeDeliveries.Request request =
                new DescribeDeliveries.Request(
                        group, led.stream().map(Partition::partition).toList());
        return CompletableFuture.completedFuture(leader)
                .thenCompose(id -> nodes.send(responsive(id), request))
                .handle((response, failure) -> {
                    if (failure == null) {
                        return reported(led, response.partitions());
                    }
                    if (MlogException.causeOf(failure) instanceof MlogException error
                            && error.code() == ErrorCode.BROKER_NOT_AVAILABLE) {
                        unresponsive.put(leader, error);
                    }
                    return led.stream().map(each -> failed(each, reason(failure))).toList();
                });
    }

    private DescribeCluster.Node responsive(String id) {
        MlogException earlier = unresponsive.get(id);
        if (earlier != null) {
            throw earlier;
        }
        return nodes.member(id);
    }

    private static List<Partition> reported(
            List<Partition> led, List<DescribeDeliveries.Result> results) {
        List<Partition> partitions = new ArrayList<>();
        for (int i = 0; i < led.size(); i++) {
            Partition asked = led.get(i);
            DescribeDeliveries.Result result = results.get(i);
            partitions.add(
                    new Partition(
                            asked.partition(),
                            result.deliveries()
                                    .map(DescribeDeliveries.Deliveries::startOffset)
                                    .orElse(asked.startOffset()),
                            result.deliveries(),
                            result.error()));
        }
        return partitions;
    }

    private static Partition failed(Partition partition, String error) {
        return new Partition(
                partition.partition(),
                partition.startOffset(),
                Optional.empty(),
                Optional.of(error));
    }

    private CompletableFuture<DeadLetters> deadLetters(Map<String, String> groupConfigs) {
        String name = groupConfigs.getOrDefault("errors.deadletterqueue.topic.name", "");
        if (name.isEmpty()) {
            return CompletableFuture.completedFuture(
                    groupConfigs.isEmpty() ? DeadLetters.UNKNOWN : DeadLetters.NONE);
        }
        return topic(name)
                .handle((topic, failure) -> failure == null ? stateOf(topic) : stateOf(failure))
                .thenCompose(state ->
                        // Few users may read the broker settings, and each denial is audited.
                        state != DeadLetters.MISSING && name.startsWith(DEFAULT_PREFIX)
                                ? CompletableFuture.completedFuture(state)
                                : configs(Optional.empty())
                                        .thenApply(settings -> under(settings, name, state)));
    }

    private static DeadLetters stateOf(DescribeTopic.Response topic) {
        return topic.configs().stream()
                .filter(config -> config.name().equals("errors.deadletterqueue.group.enable"))
                .findFirst()
                .map(config ->
                        Boolean.parseBoolean(config.value().orElse(""))
                                ? DeadLetters.READY
                                : DeadLetters.NOT_ENABLED)
                .orElse(DeadLetters.UNKNOWN);
    }

    private static DeadLetters stateOf(Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException error
                        && error.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                ? DeadLetters.MISSING
                : DeadLetters.UNKNOWN;
    }

    private static DeadLetters under(Map<String, String> settings, String name, DeadLetters state) {
        if (!name.startsWith(settings.getOrDefault("dead-letter-topic-prefix", ""))) {
            return DeadLetters.WRONG_PREFIX;
        }
        boolean created = Boolean.parseBoolean(settings.get("dead-letter-auto-create"));
        return state == DeadLetters.MISSING && created ? DeadLetters.READY : state;
    }

    /** The configs of a group, or the settings of a broker; empty if they cannot be read. */
    private CompletableFuture<Map<String, String>> configs(Optional<String> group) {
        return caller.call(new DescribeConfigs.Request(group), deadline())
                .handle((response, failure) -> {
                    Map<String, String> values = new HashMap<>();
                    if (failure == null) {
                        response.configs()
                                .forEach(each -> values.put(each.name(), each.value().orElse("")));
                    }
                    return values;
                });
    }

    private CompletableFuture<DescribeTopic.Response> topic(String name) {
        return topics.computeIfAbsent(name, topic -> caller.topic(topic, false, deadline()));
    }

    private Deadline deadline() {
        return Deadline.in(patienceMs, caller.clock());
    }

    /** Shortens the wait for the remaining groups, which may have the same problem. */
    private String gaveUp(Throwable failure) {
        patienceMs = Math.min(patienceMs, ClusterQueries.NODE_MS);
        return reason(failure);
    }

    private static String reason(Throwable failure) {
        Throwable cause = MlogException.causeOf(failure);
        return cause instanceof MlogException error ? error.reason() : cause.toString();
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}

package io.mlog.client;

import io.mlog.client.why.GroupOverview;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Fetch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the partitions in which a group is below the end and yet has nothing to read, because of
 * transactions, and the offset gaps that are no lag. What cannot be asked counts as unread. One
 * use; its results are gathered on the event loop.
 */
final class GroupBacklog {
    private final ClusterCaller caller;
    private final Set<TopicPartition> drained = ConcurrentHashMap.newKeySet();
    private final Set<TopicPartition> heldBack = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, List<OffsetGap>> gaps = new ConcurrentHashMap<>();

    GroupBacklog(ClusterCaller caller) {
        this.caller = caller;
    }

    CompletableFuture<GroupOverview> addTo(GroupOverview overview) {
        Map<String, CompletableFuture<DescribeTopic.Response>> topics = new HashMap<>();
        List<CompletableFuture<?>> looks = new ArrayList<>();
        for (GroupOverview.Place place : overview.places()) {
            if (place.committed().orElse(0) < place.end().orElse(0)) {
                looks.add(
                        topics.computeIfAbsent(
                                        place.partition().topic(),
                                        new ClusterQueries(caller)::topicAsLed)
                                .thenCompose(topic -> look(place, topic)));
            }
        }
        return CompletableFuture.allOf(looks.toArray(CompletableFuture[]::new))
                .handle((all, unanswered) ->
                        new GroupOverview(
                                overview.group(), overview.ends(), drained, heldBack, gaps));
    }

    private CompletableFuture<Void> look(GroupOverview.Place place, DescribeTopic.Response topic) {
        TopicPartition partition = place.partition();
        DescribeTopic.Partition described = topic.partitions().get(partition.partition());
        if (!described.gaps().isEmpty()) {
            gaps.put(partition, described.gaps());
        }
        DescribeTopic.Log log = described.log().orElse(null);
        if (log == null || log.lastStableOffset().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        long stable = log.lastStableOffset().getAsLong();
        long from = Math.max(place.committed().orElse(0), log.logStartOffset());
        boolean readsUncommitted = from > stable;
        Fetch.Request next =
                new Fetch.Request(
                        partition.topic(),
                        partition.partition(),
                        OptionalLong.of(from),
                        Optional.empty(),
                        0,
                        false,
                        readsUncommitted);
        return caller.call(next, Deadline.in(ClusterQueries.NODE_MS, caller.clock()))
                .thenAccept(found -> {
                    if (found.entry().isEmpty()) {
                        (log.isHeldBack() && !readsUncommitted ? heldBack : drained).add(partition);
                    }
                });
    }
}

package io.mlog.links.cutover;

import io.mlog.core.links.CutoverRules;
import io.mlog.links.source.Source;
import io.mlog.model.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.ProducerState;

/** Finds the transactions on the source that affect a cutover, from its producer state. Blocks. */
final class SourceTransactions {
    private static final int PARTITIONS_PER_REQUEST = 200;

    /** Further producers are ignored. Instances of one application write to the same topics. */
    private static final int MAX_PRODUCERS = 10_000;

    private SourceTransactions() {}

    /** Those of {@code all} topics that share a transactional producer with {@code moving}. */
    static SortedSet<String> sharedWith(Source source, List<String> moving, List<MovingTopic> all) {
        Map<Long, Set<String>> topics = new HashMap<>();
        forEachProducer(
                source,
                MovingTopic.partitions(all),
                (partition, producer) -> {
                    boolean transactional =
                            producer.coordinatorEpoch().isPresent()
                                    || producer.currentTransactionStartOffset().isPresent();
                    if (transactional
                            && (topics.size() < MAX_PRODUCERS
                                    || topics.containsKey(producer.producerId()))) {
                        topics.computeIfAbsent(producer.producerId(), _ -> new HashSet<>())
                                .add(partition.topic());
                    }
                });
        return CutoverRules.sharingTransactions(moving, topics.values());
    }

    /** Those partitions with an open transaction whose last record is older than that time. */
    static SortedSet<String> idleSince(
            Source source, List<TopicPartition> partitions, long timestampMs) {
        SortedSet<String> idle = new TreeSet<>();
        forEachProducer(
                source,
                partitions,
                (partition, producer) -> {
                    if (producer.currentTransactionStartOffset().isPresent()
                            && producer.lastTimestamp() < timestampMs) {
                        idle.add(partition.toString());
                    }
                });
        return idle;
    }

    private static void forEachProducer(
            Source source,
            List<TopicPartition> partitions,
            BiConsumer<TopicPartition, ProducerState> action) {
        for (int from = 0; from < partitions.size(); from += PARTITIONS_PER_REQUEST) {
            var asked =
                    partitions
                            .subList(
                                    from,
                                    Math.min(partitions.size(), from + PARTITIONS_PER_REQUEST))
                            .stream()
                            .map(each ->
                                    new org.apache.kafka.common.TopicPartition(
                                            each.topic(), each.partition()))
                            .toList();
            source.await(source.admin().describeProducers(asked).all(), "describe the producers")
                    .forEach((name, state) ->
                            state.activeProducers()
                                    .forEach(producer ->
                                            action.accept(
                                                    new TopicPartition(
                                                            name.topic(), name.partition()),
                                                    producer)));
        }
    }
}

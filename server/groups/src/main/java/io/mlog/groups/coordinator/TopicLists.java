package io.mlog.groups.coordinator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.TopicData;

/** Transforms the lists of partitions by topic that a persister takes and returns. */
final class TopicLists {
    record PartitionKey(Uuid topicId, int partition) {}

    private TopicLists() {}

    static TopicData<PartitionIdData> topic(Uuid id, IntStream partitions) {
        return new TopicData<>(
                id, partitions.mapToObj(PartitionFactory::newPartitionIdData).toList());
    }

    /** Leaves out topics of which no partition remains. */
    static <P extends PartitionIdData> List<TopicData<P>> filter(
            List<TopicData<P>> topics, BiPredicate<Uuid, Integer> keep) {
        return topics.stream()
                .map(topic ->
                        new TopicData<>(
                                topic.topicId(),
                                topic.partitions().stream()
                                        .filter(at -> keep.test(topic.topicId(), at.partition()))
                                        .toList()))
                .filter(topic -> !topic.partitions().isEmpty())
                .toList();
    }

    static <P extends PartitionIdData, R extends PartitionIdData> List<TopicData<R>> map(
            List<TopicData<P>> topics, BiFunction<Uuid, P, R> change) {
        return topics.stream()
                .map(topic ->
                        new TopicData<>(
                                topic.topicId(),
                                topic.partitions().stream()
                                        .map(at -> change.apply(topic.topicId(), at))
                                        .toList()))
                .toList();
    }

    static <P extends PartitionIdData> Map<PartitionKey, P> byKey(List<TopicData<P>> topics) {
        Map<PartitionKey, P> partitions = new HashMap<>();
        for (TopicData<P> topic : topics) {
            topic.partitions()
                    .forEach(at ->
                            partitions.put(new PartitionKey(topic.topicId(), at.partition()), at));
        }
        return partitions;
    }
}

package io.mlog.kafka.records;

import io.mlog.kafka.api.TopicIds;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.PartitionFetch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.jspecify.annotations.Nullable;

/** A consumer's request for one partition. */
public record PartitionFetchRequest(
        Key key, long offset, int maxBytes, int leaderEpoch, int lastFetchedEpoch) {
    /**
     * A partition as the client names it: by id from version 13 on, otherwise by name.
     *
     * @param topicId zero when the name is used
     * @param topic empty when the id is used
     */
    record Key(Uuid topicId, String topic, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topicId)
                        .thenComparing(Key::topic)
                        .thenComparingInt(Key::partition);

        /** Hash tables use this order when a client has made hashes collide. */
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }

        // Written out, because those of a record are slow until they are fully compiled.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && partition == key.partition && isOfSameTopic(key);
        }

        @Override
        public int hashCode() {
            return (topicId.hashCode() + topic.hashCode()) * 0x9e3779b9 + partition;
        }

        boolean isOfSameTopic(Key other) {
            return topicId.equals(other.topicId) && topic.equals(other.topic);
        }
    }

    /** The partitions of a request, in its order. */
    public static List<PartitionFetchRequest> of(FetchRequestData request) {
        List<PartitionFetchRequest> requests = new ArrayList<>();
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                requests.add(
                        new PartitionFetchRequest(
                                new Key(topic.topicId(), topic.topic(), partition.partition()),
                                partition.fetchOffset(),
                                Math.max(0, partition.partitionMaxBytes()),
                                partition.currentLeaderEpoch(),
                                partition.lastFetchedEpoch()));
            }
        }
        return requests;
    }

    /** The partitions that a request removes from its session. */
    static List<Key> forgotten(FetchRequestData request) {
        List<Key> keys = new ArrayList<>();
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            topic.partitions()
                    .forEach(index -> keys.add(new Key(topic.topicId(), topic.topic(), index)));
        }
        return keys;
    }

    /** Compares two requests for one partition. */
    boolean wantsSameAs(PartitionFetchRequest other) {
        return offset == other.offset
                && maxBytes == other.maxBytes
                && leaderEpoch == other.leaderEpoch
                && lastFetchedEpoch == other.lastFetchedEpoch;
    }

    /** Shares the equal key of an earlier request, so that a session keeps only one. */
    PartitionFetchRequest withKeyOf(PartitionFetchRequest earlier) {
        return new PartitionFetchRequest(
                earlier.key, offset, maxBytes, leaderEpoch, lastFetchedEpoch);
    }

    /** The same request for the record service, for the topic that has this name now. */
    PartitionFetch named(String topic) {
        return new PartitionFetch(
                new TopicPartition(topic, key.partition),
                TopicIds.of(key.topicId),
                offset,
                maxBytes,
                leaderEpoch,
                lastFetchedEpoch);
    }
}

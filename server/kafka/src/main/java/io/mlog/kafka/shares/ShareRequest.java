package io.mlog.kafka.shares;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.FieldReader;
import io.mlog.services.shares.Acknowledgement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * A ShareFetch or ShareAcknowledge request. Kafka's classes would read the topics into hash tables
 * that a client can make slow.
 *
 * <pre>
 * request:   group string, member string, session epoch int32, limits (fetch), renews bool (2+),
 *            [topic id, [partition]], [topic id, [forgotten partition int32]] (fetch)
 * limits:    wait, min bytes, max bytes, max records, batch size int32, acquire mode int8 (2+)
 * partition: index int32, [first offset int64, last offset int64, [type int8]]
 * </pre>
 *
 * @param limits {@link Limits#NONE} in a ShareAcknowledge request
 * @param partitions with their acknowledgements, which may be none
 */
record ShareRequest(
        @Nullable String group,
        @Nullable String memberId,
        int epoch,
        Limits limits,
        boolean renews,
        Map<PartitionKey, List<Acknowledgement>> partitions,
        List<PartitionKey> forgotten) {

    /** The session epoch that opens a session. */
    static final int OPEN = 0;

    /** The session epoch that closes a session. */
    static final int CLOSE = -1;

    static final int FIRST_WITH_RENEWALS = 2;

    /** What a fetch may return, and how long it waits. */
    record Limits(
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            int maxRecords,
            int batchSize,
            byte acquireMode) {
        static final Limits NONE = new Limits(0, 0, 0, 0, 0, (byte) 0);
        static final byte RECORD_LIMIT = 1;

        boolean areZero() {
            return maxWaitMs == 0 && minBytes == 0 && maxBytes == 0 && maxRecords == 0;
        }
    }

    /** A partition as the client names it. Being comparable keeps hash tables fast. */
    record PartitionKey(Uuid topicId, int partition) implements Comparable<PartitionKey> {
        /** Whether the topic has a partition of this number. */
        boolean isIn(TopicImage topic) {
            return partition >= 0 && partition < topic.partitions().size();
        }

        @Override
        public int compareTo(PartitionKey other) {
            int byTopic = topicId.compareTo(other.topicId);
            return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
        }

        // Written out, because the generated method is slow until the optimizing compiler has run.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof PartitionKey key
                    && partition == key.partition
                    && topicId.equals(key.topicId);
        }

        @Override
        public int hashCode() {
            return 31 * topicId.hashCode() + partition;
        }
    }

    static ShareRequest read(Readable in, ApiKeys api, short version) {
        FieldReader fields = new FieldReader(in, api, version);
        boolean fetch = api == ApiKeys.SHARE_FETCH;
        String group = fields.nullableString();
        String memberId = fields.nullableString();
        int epoch = fields.int32();
        Limits limits = fetch ? limits(fields, version) : Limits.NONE;
        boolean renews = version >= FIRST_WITH_RENEWALS && fields.bool();
        Map<PartitionKey, List<Acknowledgement>> partitions = new LinkedHashMap<>();
        fields.list(() -> topic(fields, partitions));
        List<PartitionKey> forgotten =
                fetch
                        ? fields.list(() -> forgotten(fields)).stream()
                                .flatMap(List::stream)
                                .toList()
                        : List.of();
        fields.end();
        return new ShareRequest(group, memberId, epoch, limits, renews, partitions, forgotten);
    }

    private static Limits limits(FieldReader fields, short version) {
        return new Limits(
                fields.int32(),
                fields.int32(),
                fields.int32(),
                fields.int32(),
                fields.int32(),
                version >= FIRST_WITH_RENEWALS ? fields.int8() : 0);
    }

    private static Uuid topic(
            FieldReader fields, Map<PartitionKey, List<Acknowledgement>> partitions) {
        Uuid topicId = new Uuid(fields.int64(), fields.int64());
        fields.list(() -> {
            PartitionKey key = new PartitionKey(topicId, fields.int32());
            partitions
                    .computeIfAbsent(key, _ -> new ArrayList<>())
                    .addAll(fields.list(() -> acknowledgement(fields)));
            fields.end();
            return key;
        });
        fields.end();
        return topicId;
    }

    private static Acknowledgement acknowledgement(FieldReader fields) {
        Acknowledgement read =
                new Acknowledgement(fields.int64(), fields.int64(), fields.list(fields::int8));
        fields.end();
        return read;
    }

    private static List<PartitionKey> forgotten(FieldReader fields) {
        Uuid topicId = new Uuid(fields.int64(), fields.int64());
        List<PartitionKey> keys = fields.list(() -> new PartitionKey(topicId, fields.int32()));
        fields.end();
        return keys;
    }

    boolean acknowledges() {
        return partitions.values().stream().anyMatch(each -> !each.isEmpty());
    }
}

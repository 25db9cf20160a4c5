package io.mlog.kafka.records;

import io.mlog.kafka.api.FieldReader;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * An OffsetForLeaderEpoch request.
 *
 * <pre>
 * request:   replica int32 (3+), [topic string, [partition]]
 * partition: index int32, current leader epoch int32, leader epoch int32
 * </pre>
 */
record OffsetForLeaderEpochRequest(List<Topic> topics) {
    private static final int FIRST_WITH_REPLICA = 3;

    /** A topic, as the client named it. */
    record Topic(String name, List<Partition> partitions) {}

    /**
     * The question about one partition.
     *
     * @param currentLeaderEpoch the leader epoch that the client knows, -1 when it gives none
     * @param leaderEpoch the epoch whose end is wanted
     */
    record Partition(int index, int currentLeaderEpoch, int leaderEpoch) {}

    static OffsetForLeaderEpochRequest read(Readable in, short version) {
        FieldReader fields = new FieldReader(in, ApiKeys.OFFSET_FOR_LEADER_EPOCH, version);
        if (version >= FIRST_WITH_REPLICA) {
            fields.int32(); // our brokers ask in Fetch; any other client is a consumer
        }
        List<Topic> topics = fields.list(() -> topic(fields));
        fields.end();
        return new OffsetForLeaderEpochRequest(topics);
    }

    private static Topic topic(FieldReader fields) {
        Topic topic = new Topic(fields.string(), fields.list(() -> partition(fields)));
        fields.end();
        return topic;
    }

    private static Partition partition(FieldReader fields) {
        Partition partition = new Partition(fields.int32(), fields.int32(), fields.int32());
        fields.end();
        return partition;
    }
}

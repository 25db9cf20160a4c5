package io.mlog.kafka.api;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * Partitions of a topic, as the client named them.
 *
 * <pre>
 * topic string, [partition int32]
 * </pre>
 */
public record NamedPartitions(String topic, List<Integer> partitions) {
    public static NamedPartitions read(FieldReader fields) {
        NamedPartitions named = new NamedPartitions(fields.string(), fields.list(fields::int32));
        fields.end();
        return named;
    }

    /**
     * One partition that a client has named.
     *
     * @throws MlogException UNKNOWN_TOPIC_OR_PARTITION when its index is negative
     */
    public static TopicPartition partition(String topic, int index) {
        if (index < 0) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "partition " + index + " does not exist");
        }
        return new TopicPartition(topic, index);
    }
}

package io.mlog.kafka.transactions;

import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field of our own in the requests between brokers. Kafka's requests about transactions
 * have only topic names, and a name can pass to another topic during a transaction.
 */
final class TopicIdField {
    private static final int TAG = 10_001;
    private static final int BYTES = 2 * Long.BYTES;

    private TopicIdField() {}

    static RawTaggedField of(TopicId id) {
        return new RawTaggedField(
                TAG,
                ByteBuffer.allocate(BYTES)
                        .putLong(id.mostSignificantBits())
                        .putLong(id.leastSignificantBits())
                        .array());
    }

    /** Zero if the request has no such field. Reads only the fields that a broker sends. */
    static TopicId in(List<RawTaggedField> fields) {
        return fields.stream()
                .limit(2)
                .filter(field -> field.tag() == TAG && field.size() == BYTES)
                .map(field -> ByteBuffer.wrap(field.data()))
                .map(bytes -> new TopicId(bytes.getLong(), bytes.getLong()))
                .findAny()
                .orElse(TopicId.ZERO);
    }
}

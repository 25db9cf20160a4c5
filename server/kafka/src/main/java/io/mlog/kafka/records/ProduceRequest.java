package io.mlog.kafka.records;

import io.mlog.kafka.api.FieldReader;
import java.util.List;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * A Produce request of any version. Versions 0 to 2, which Kafka's classes no longer support, have
 * the layout of version 3 without the transactional ID.
 *
 * <pre>
 * request: transactional id nullable string (3+), acks int16, timeout int32, [topics]
 * </pre>
 *
 * @param transactionalId null if the request's is null or empty; no transaction has an empty ID
 */
record ProduceRequest(
        @Nullable String transactionalId,
        short acks,
        int timeoutMs,
        List<TopicProduceData> topics) {
    /** The first supported version. Requests of earlier versions are rejected. */
    static final short FIRST_SUPPORTED_VERSION = 3;

    static ProduceRequest read(Readable in, short version) {
        FieldReader fields = new FieldReader(in, ApiKeys.PRODUCE, version);
        String transactionalId = version < FIRST_SUPPORTED_VERSION ? null : fields.nullableString();
        short acks = fields.int16();
        int timeoutMs = fields.int32();
        short topicVersion = (short) Math.max(FIRST_SUPPORTED_VERSION, version);
        List<TopicProduceData> topics = fields.list(() -> new TopicProduceData(in, topicVersion));
        fields.end();
        return new ProduceRequest(
                "".equals(transactionalId) ? null : transactionalId, acks, timeoutMs, topics);
    }
}

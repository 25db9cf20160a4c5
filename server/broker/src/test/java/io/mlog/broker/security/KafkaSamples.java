package io.mlog.broker.security;

import io.mlog.core.metadata.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A request of any of Kafka's APIs and versions, made from its schema: each list has one element,
 * and it is about partition 0 of {@code orders}, the group {@code billing} and the transactional id
 * {@code till}.
 */
final class KafkaSamples {
    private KafkaSamples() {}

    /**
     * {@code values} by the names of fields, as in Kafka's protocol guide; an empty Optional is
     * null.
     */
    static ApiMessage of(ApiKeys api, int version, Map<String, Object> values) {
        Struct struct = struct(api.messageType.requestSchemas()[version], values);
        ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
        struct.writeTo(bytes);
        ApiMessage request = api.messageType.newRequest();
        request.read(new ByteBufferAccessor(bytes.flip()), (short) version);
        if (request instanceof FetchRequestData fetch && values.containsKey("replica_state")) {
            fetch.replicaState().setReplicaId(2); // a tagged field
        }
        return request;
    }

    static Uuid id(TopicImage topic) {
        return new Uuid(topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
    }

    private static Struct struct(Schema schema, Map<String, Object> values) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            Object given = values.get(field.def.name);
            struct.set(
                    field,
                    given instanceof Optional<?>
                            ? null
                            : given != null
                                    ? given
                                    : value(field.def.name, field.def.type, values));
        }
        return struct;
    }

    private static Object value(String name, Type type, Map<String, Object> values) {
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        if (type instanceof Schema schema) {
            return struct(schema, values);
        }
        if (type.isArray()) {
            return name.endsWith("filter") || name.endsWith("_filters")
                    ? new Object[0]
                    : new Object[] {value(name, type.arrayElementType().orElseThrow(), values)};
        }
        return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "STRING" ->
                    name.contains("group")
                            ? "billing"
                            : name.contains("transactional") ? "till" : "orders";
            case "BOOLEAN" -> false;
            case "INT8" -> (byte) 0;
            case "INT16" -> (short) 1;
            case "INT32", "UINT16" ->
                    name.equals("replica_id")
                            ? -1
                            : name.endsWith("max_bytes") ? Integer.MAX_VALUE : 0;
            case "INT64" -> 0L;
            case "FLOAT64" -> 1.0;
            case "UUID" -> Uuid.ZERO_UUID;
            case "BYTES" -> ByteBuffer.allocate(0);
            case "RECORDS" ->
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            default -> throw new IllegalArgumentException(name + " is a " + type);
        };
    }
}

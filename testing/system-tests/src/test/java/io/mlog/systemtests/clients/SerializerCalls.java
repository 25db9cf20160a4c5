package io.mlog.systemtests.clients;

import static io.mlog.systemtests.clients.SerializerProcess.JSON;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.systemtests.clients.SchemaExample.Import;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One client of the schema registry, working on the values of one topic.
 *
 * @param settings named as for Confluent's Java client; the other clients translate them
 */
record SerializerCalls(SerializerProcess process, Map<String, Object> settings, String topic) {

    /** A record's value and its schema ID header, if it has one, in base64. */
    record Serialized(String value, @Nullable String header) {
        static Serialized of(byte[] value, byte @Nullable [] header) {
            Base64.Encoder base64 = Base64.getEncoder();
            return new Serialized(
                    base64.encodeToString(value),
                    header == null ? null : base64.encodeToString(header));
        }

        byte[] valueBytes() {
            return Base64.getDecoder().decode(value);
        }
    }

    /** Registers the example's text for the topic, and returns the schema ID. */
    int register(SchemaExample example) throws Exception {
        return process.call("register", request(example)).asInt();
    }

    void registerImports(SchemaExample example) throws Exception {
        for (Import each : example.imports()) {
            ObjectNode request =
                    request(example).put("subject", each.name()).put("schema", each.schema());
            request.putArray("references");
            process.call("register", request);
        }
    }

    /** Registers the schema as the client's serializer does, and serializes the values. */
    List<Serialized> serialize(SchemaExample example, boolean inHeader) throws Exception {
        return JSON.convertValue(
                process.call("serialize", request(example).put("inHeader", inHeader)),
                new TypeReference<List<Serialized>>() {});
    }

    /** Returns a JSON array of the values, read with the writer's schema. */
    JsonNode deserialize(SchemaExample example, List<Serialized> records) throws Exception {
        return process.call("deserialize", request(example).putPOJO("records", records));
    }

    /** The same with the example as Avro's reader schema. It must be the latest version. */
    JsonNode deserializeAs(SchemaExample reader, List<Serialized> records) throws Exception {
        return process.call(
                "deserialize", request(reader).put("asReader", true).putPOJO("records", records));
    }

    /** Produces and consumes the values with the Kafka client that belongs to the serializer. */
    JsonNode roundTrip(SchemaExample example, boolean inHeader, String servers) throws Exception {
        return process.call(
                "roundTrip", request(example).put("inHeader", inHeader).put("servers", servers));
    }

    private ObjectNode request(SchemaExample example) throws IOException {
        ObjectNode request =
                JSON.createObjectNode()
                        .putPOJO("settings", settings)
                        .put("topic", topic)
                        .put("subject", topic + "-value")
                        .put("type", example.format().name())
                        .put("schema", example.schema())
                        .put("selfContained", example.selfContained())
                        .put("message", example.message())
                        .put("descriptors", SchemaExample.file("descriptors.json"))
                        .put("asReader", false);
        request.set("values", JSON.readTree(example.values()));
        ArrayNode references = request.putArray("references");
        for (Import each : example.imports()) {
            references
                    .addObject()
                    .put("name", each.name())
                    .put("subject", each.name())
                    .put("version", 1);
        }
        return request;
    }
}

package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mlog.test.MlogBroker;
import io.mlog.test.MlogTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

/**
 * Uses the schema registry over plain HTTP, so it needs no serializer library. With Confluent's
 * serializers, set schema.registry.url to kafka.schemaRegistryUrl() instead.
 */
@MlogTest
class SchemasTest {
    @Test
    void aNewAvroFieldNeedsADefault(MlogBroker kafka) throws Exception {
        String registry = kafka.schemaRegistryUrl();
        String order = "{'type': 'record', 'name': 'Order', 'fields': [%s]}";
        String item = "{'name': 'item', 'type': 'string'}";
        String count = item + ", {'name': 'count', 'type': 'int'}";
        String countOrOne = item + ", {'name': 'count', 'type': 'int', 'default': 1}";

        assertEquals(200, register(registry, "AVRO", order.formatted(item)).statusCode());
        assertEquals(409, register(registry, "AVRO", order.formatted(count)).statusCode());
        assertEquals(200, register(registry, "AVRO", order.formatted(countOrOne)).statusCode());
    }

    @Test
    void aProtobufFieldKeepsItsType(MlogBroker kafka) throws Exception {
        String registry = kafka.schemaRegistryUrl();
        String order =
                "syntax = 'proto3'; import 'google/protobuf/timestamp.proto';"
                        + " message Order { google.protobuf.Timestamp at = 1; %s count = 2; }";

        assertEquals(200, register(registry, "PROTOBUF", order.formatted("int32")).statusCode());
        assertEquals(409, register(registry, "PROTOBUF", order.formatted("string")).statusCode());
        assertEquals(200, register(registry, "PROTOBUF", order.formatted("int64")).statusCode());
    }

    @Test
    void theBrokerRejectsAnOrderWithoutAnItem(MlogBroker kafka) throws Exception {
        String order = "{'type': 'object', 'required': ['item']}";
        int id = idIn(register(kafka.schemaRegistryUrl(), "JSON", order).body());
        try (Admin admin = Admin.create(kafka.clientSettings())) {
            var topic = new NewTopic("orders", 1, (short) 1);
            admin.createTopics(List.of(topic.configs(Map.of("schema.validation", "full"))))
                    .all()
                    .get();
        }
        var bytes = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(kafka.clientSettings(), bytes, bytes)) {
            producer.send(order(id, "{\"item\": \"apple\"}")).get();
            var empty = producer.send(order(id, "{}"));

            Throwable error = assertThrows(ExecutionException.class, empty::get).getCause();
            assertInstanceOf(InvalidRecordException.class, error);
        }
    }

    /** Registers a schema for the values of orders. Single quotes stand for double quotes. */
    private static HttpResponse<String> register(String registry, String type, String schema)
            throws Exception {
        String body =
                "{\"schemaType\": \"%s\", \"schema\": \"%s\"}"
                        .formatted(type, schema.replace("'", "\\\""));
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(registry + "/subjects/orders-value/versions"))
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(body))
                        .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }

    private static int idIn(String response) {
        var id = Pattern.compile("\"id\":(\\d+)").matcher(response).results().findFirst();
        return Integer.parseInt(id.orElseThrow(() -> new AssertionError(response)).group(1));
    }

    /** A value is a zero byte, the schema ID and the payload. */
    private static ProducerRecord<byte[], byte[]> order(int schemaId, String json) {
        byte[] payload = json.getBytes(UTF_8);
        ByteBuffer value = ByteBuffer.allocate(5 + payload.length);
        value.put((byte) 0).putInt(schemaId).put(payload);
        return new ProducerRecord<>("orders", value.array());
    }
}

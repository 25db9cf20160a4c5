import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.core.json.JsonWriteFeature;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.databind.json.JsonMapper;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericData;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecord;
import org.apache.flink.formats.avro.registry.confluent.ConfluentRegistryAvroDeserializationSchema;
import org.apache.flink.formats.avro.registry.confluent.ConfluentRegistryAvroSerializationSchema;

/**
 * Flink's Avro format for the client matrix, without a Flink cluster. SerializerProcess.java
 * describes the requests. It runs from source, so that Flink is on no class path of the build.
 */
class FlinkAvro {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    public static void main(String[] arguments) throws Exception {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode request = JSON.readTree(line);
            System.out.println(
                    request.get("number") + " " + JSON.writeValueAsString(respond(request)));
        }
    }

    private static Map<String, Object> respond(JsonNode request) {
        try {
            Map<String, String> settings = new HashMap<>();
            request.get("settings")
                    .fields()
                    .forEachRemaining(each -> settings.put(each.getKey(), each.getValue().asText()));
            Schema schema = new Schema.Parser().parse(request.get("selfContained").asText());
            return Map.of(
                    "result",
                    switch (request.get("command").asText()) {
                        case "serialize" -> serialize(request, schema, settings);
                        case "deserialize" -> deserialize(request, schema, settings);
                        default -> throw new IllegalArgumentException("unknown command");
                    });
        } catch (Exception error) {
            error.printStackTrace();
            Throwable cause = error;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return Map.of("error", cause.toString());
        }
    }

    private static List<Object> serialize(
            JsonNode request, Schema schema, Map<String, String> settings) {
        var writer =
                ConfluentRegistryAvroSerializationSchema.forGeneric(
                        request.get("subject").asText(),
                        schema,
                        settings.get("schema.registry.url"),
                        settings);
        List<Object> records = new ArrayList<>();
        for (JsonNode value : request.get("values")) {
            records.add(Map.of("value", writer.serialize((GenericRecord) avro(value, schema))));
        }
        return records;
    }

    private static List<Object> deserialize(
            JsonNode request, Schema schema, Map<String, String> settings) throws Exception {
        var reader =
                ConfluentRegistryAvroDeserializationSchema.forGeneric(
                        schema, settings.get("schema.registry.url"), settings);
        List<Object> values = new ArrayList<>();
        for (JsonNode record : request.get("records")) {
            GenericRecord read = reader.deserialize(record.get("value").binaryValue());
            values.add(JSON.readTree(read.toString()));
        }
        return values;
    }

    /** Converts the types that the examples use. A union is null or its last branch. */
    private static Object avro(JsonNode value, Schema schema) {
        return switch (schema.getType()) {
            case RECORD -> {
                GenericRecord record = new GenericData.Record(schema);
                for (Schema.Field field : schema.getFields()) {
                    record.put(field.pos(), avro(value.get(field.name()), field.schema()));
                }
                yield record;
            }
            case ARRAY -> {
                List<Object> items = new ArrayList<>();
                value.forEach(item -> items.add(avro(item, schema.getElementType())));
                yield items;
            }
            case UNION -> value.isNull() ? null : avro(value, schema.getTypes().getLast());
            case ENUM -> new GenericData.EnumSymbol(schema, value.asText());
            case STRING -> value.asText();
            case INT -> value.asInt();
            case LONG -> value.asLong();
            case DOUBLE -> value.asDouble();
            default -> throw new IllegalArgumentException("no example has the type " + schema);
        };
    }
}

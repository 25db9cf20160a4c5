package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.Sampling;
import java.util.Base64;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Builds a sample value of an Avro type, in the JSON form that the codecs accept. */
record AvroSample(Sampling sampling) {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    @Nullable JsonNode of(Schema type) {
        sampling.spend(0);
        return switch (CodecCompiler.logicalName(type)) {
            case "decimal" -> NODES.numberNode(0);
            case "uuid" -> text(Sampling.UUID);
            case "date" -> text(Sampling.DATE);
            case "time-millis", "time-micros" -> text(Sampling.TIME);
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
                    text(Sampling.TIMESTAMP);
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
                    text(Sampling.DATE + "T" + Sampling.TIME);
            default -> plain(type);
        };
    }

    private @Nullable JsonNode plain(Schema type) {
        return switch (type.getType()) {
            case NULL -> NODES.nullNode();
            case BOOLEAN -> NODES.booleanNode(true);
            case INT, LONG -> NODES.numberNode(1);
            case FLOAT, DOUBLE -> NODES.numberNode(1.5);
            case STRING -> text(Sampling.TEXT);
            case BYTES -> text(Sampling.BASE64);
            case FIXED -> {
                sampling.spend(type.getFixedSize());
                yield text(Base64.getEncoder().encodeToString(new byte[type.getFixedSize()]));
            }
            case ENUM -> type.getEnumSymbols().stream().findFirst().map(this::text).orElse(null);
            case ARRAY -> {
                JsonNode element = optional(type.getElementType());
                yield element == null ? NODES.arrayNode() : NODES.arrayNode().add(element);
            }
            case MAP -> {
                JsonNode value = optional(type.getValueType());
                yield value == null ? NODES.objectNode() : NODES.objectNode().set("key", value);
            }
            case UNION -> union(type);
            case RECORD -> sampling.nested(type.getFullName(), () -> record(type));
        };
    }

    private @Nullable JsonNode optional(Schema type) {
        return sampling.includesOptional() ? of(type) : null;
    }

    /** Null is the last choice, because it does not show what the field can contain. */
    private @Nullable JsonNode union(Schema type) {
        sampling.spend(type.getTypes().size());
        boolean nullable = type.isNullable();
        for (Schema branch : type.getTypes()) {
            JsonNode value = nullable ? optional(branch) : of(branch);
            if (value != null && !value.isNull()) {
                return value;
            }
        }
        return nullable ? NODES.nullNode() : null;
    }

    private @Nullable JsonNode record(Schema type) {
        ObjectNode record = NODES.objectNode();
        for (Schema.Field field : type.getFields()) {
            sampling.spend(field.name().length());
            JsonNode value = of(field.schema());
            if (value == null) {
                return null;
            }
            record.set(field.name(), value);
        }
        return record;
    }

    private JsonNode text(String text) {
        sampling.spend(text.length());
        return NODES.textNode(text);
    }
}

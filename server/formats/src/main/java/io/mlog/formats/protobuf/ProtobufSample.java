package io.mlog.formats.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.mlog.formats.Sampling;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds a sample of a message, in the form that {@link JsonEncoder} accepts. */
record ProtobufSample(Sampling sampling) {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    @Nullable JsonNode of(MessageType type) {
        return switch (type.form) {
            // Consumers cannot unpack an Any with an invented type URL.
            case OBJECT ->
                    type.fullName().equals("google.protobuf.Any")
                            ? NODES.objectNode()
                            : sampling.nested(type, () -> object(type));
            case UNWRAPPED -> sampling.nested(type, () -> field(type.at(0)));
            case TIMESTAMP -> text(Sampling.TIMESTAMP);
            case DURATION -> text("1s");
            case VALUE -> text(Sampling.TEXT);
        };
    }

    private @Nullable JsonNode object(MessageType type) {
        ObjectNode object = NODES.objectNode();
        Set<OneofDescriptor> chosen = new HashSet<>();
        for (Field field : sampling.includesOptional() ? type.fields() : type.required()) {
            sampling.spend(field.name.length());
            JsonNode value = chosen.contains(field.oneof) ? null : field(field);
            if (value != null) {
                object.set(field.name, value);
                if (field.oneof != null) {
                    chosen.add(field.oneof);
                }
            } else if (field.required) {
                return null;
            }
        }
        return object;
    }

    private @Nullable JsonNode field(Field field) {
        if (field.map) {
            String key = Objects.requireNonNull(element(field.message().at(0))).asText();
            JsonNode value = element(field.message().at(1));
            return value == null ? NODES.objectNode() : NODES.objectNode().set(key, value);
        }
        JsonNode value = element(field);
        if (field.repeated) {
            return value == null ? NODES.arrayNode() : NODES.arrayNode().add(value);
        }
        return value;
    }

    private @Nullable JsonNode element(Field field) {
        return switch (field.type.getJavaType()) {
            case BOOLEAN -> NODES.booleanNode(true);
            case INT, LONG -> NODES.numberNode(1);
            case FLOAT, DOUBLE -> NODES.numberNode(1.5);
            case STRING -> text(Sampling.TEXT);
            case BYTE_STRING -> text(Sampling.BASE64);
            // By convention, the first value means "unspecified".
            case ENUM -> text(field.descriptor.getEnumType().getValues().getLast().getName());
            case MESSAGE -> of(field.message());
        };
    }

    private JsonNode text(String text) {
        sampling.spend(text.length());
        return NODES.textNode(text);
    }
}

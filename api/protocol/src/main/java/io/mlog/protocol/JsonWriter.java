package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of one message. One thread, one message.
 *
 * <p>Generated code calls {@link #field} and then writes a value. The methods that take a name do
 * both, for hand-written codecs.
 */
final class JsonWriter {
    private final JsonGenerator generator;

    JsonWriter(JsonGenerator generator) {
        this.generator = generator;
    }

    /** Writes one element of a list. */
    interface ElementWriter<T> {
        void write(T element) throws IOException;
    }

    void beginObject() throws IOException {
        generator.writeStartObject();
    }

    void endObject() throws IOException {
        generator.writeEndObject();
    }

    void field(String name) throws IOException {
        generator.writeFieldName(name);
    }

    void value(long value) throws IOException {
        generator.writeNumber(value);
    }

    @Codec
    void value(boolean value) throws IOException {
        generator.writeBoolean(value);
    }

    @Codec
    void value(String value) throws IOException {
        generator.writeString(value);
    }

    @Codec
    void value(HostPort value) throws IOException {
        value(value.toString());
    }

    @Codec
    void value(TopicId value) throws IOException {
        value(value.toString());
    }

    /** Base64, or null. */
    @Codec
    void value(@Nullable Bytes value) throws IOException {
        if (value == null) {
            generator.writeNull();
        } else {
            generator.writeBinary(value.array(), value.offset(), value.length());
        }
    }

    <T> void list(List<T> elements, ElementWriter<T> writer) throws IOException {
        generator.writeStartArray();
        for (T element : elements) {
            writer.write(element);
        }
        generator.writeEndArray();
    }

    /** An object, sorted by name. */
    @Codec
    void stringMap(Map<String, String> map) throws IOException {
        beginObject();
        for (Map.Entry<String, String> entry : new TreeMap<>(map).entrySet()) {
            string(entry.getKey(), entry.getValue());
        }
        endObject();
    }

    /** An object, sorted by name. An empty value is written as null. */
    @Codec
    void optionalStringMap(Map<String, Optional<String>> map) throws IOException {
        beginObject();
        for (Map.Entry<String, Optional<String>> entry : new TreeMap<>(map).entrySet()) {
            generator.writeStringField(entry.getKey(), entry.getValue().orElse(null));
        }
        endObject();
    }

    void string(String name, String value) throws IOException {
        generator.writeStringField(name, value);
    }

    void number(String name, long value) throws IOException {
        generator.writeNumberField(name, value);
    }

    void decimal(String name, double value) throws IOException {
        generator.writeNumberField(name, value);
    }

    void bool(String name, boolean value) throws IOException {
        generator.writeBooleanField(name, value);
    }

    void nullValue(String name) throws IOException {
        generator.writeNullField(name);
    }

    /** Base64, or null. */
    void bytes(String name, @Nullable Bytes value) throws IOException {
        field(name);
        value(value);
    }

    /** Leaves the field out when there is no value. */
    void optional(String name, OptionalInt value) throws IOException {
        if (value.isPresent()) {
            number(name, value.getAsInt());
        }
    }

    /** Leaves the field out when there is no value. */
    void optional(String name, OptionalLong value) throws IOException {
        if (value.isPresent()) {
            number(name, value.getAsLong());
        }
    }

    /** Leaves the field out when there is no value. */
    void optional(String name, Optional<String> value) throws IOException {
        if (value.isPresent()) {
            string(name, value.get());
        }
    }
}

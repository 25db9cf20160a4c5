package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.JsonTrees;
import io.mlog.formats.protobuf.MessageView.Values;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PrimitiveIterator;

/**
 * Decodes a payload to JSON by the proto3 mapping, with the field names as declared. What that
 * mapping would lose goes under {@link JsonForm#UNKNOWN}.
 */
final class JsonDecoder {
    private final JsonGenerator json;

    private JsonDecoder(JsonGenerator json) {
        this.json = json;
    }

    static byte[] decode(MessageType type, ByteBuffer payload, int maxBytes) {
        PayloadValidator.requireReadable(type, payload, 1);
        LimitedOutput out = new LimitedOutput(maxBytes);
        try {
            JsonGenerator json = JsonTrees.STREAMS.createGenerator(out);
            new JsonDecoder(json).message(MessageView.of(type, payload));
            json.close();
        } catch (IOException e) {
            throw new InvalidValueException("", "cannot write the JSON: " + e.getMessage());
        }
        return out.toByteArray();
    }

    private void message(MessageView message) throws IOException {
        switch (message.type.form) {
            case OBJECT -> object(message);
            case TIMESTAMP, DURATION -> time(message);
            case UNWRAPPED, VALUE -> {
                if (hasPlainJson(message)) {
                    field(message, content(message));
                } else {
                    json.writeStartObject();
                    json.writeBinaryField(JsonForm.UNKNOWN, message.wire());
                    json.writeEndObject();
                }
            }
        }
    }

    /** The only field of a wrapper, Struct or ListValue, or the kind of a Value. */
    private static Values content(MessageView message) {
        return message.fields().isEmpty() ? message.at(0) : message.fields().iterator().next();
    }

    /** Whether the JSON of a message's {@link #content} would be encoded as the same message. */
    private static boolean hasPlainJson(MessageView message) {
        if (message.hasUnknown()) {
            return false;
        }
        Values content = content(message);
        if (message.type.form == JsonForm.UNWRAPPED) {
            return !content.field.map
                    || content.count() == 0
                    || !new String(content.message(0).at(0).bytes(0), UTF_8)
                            .equals(JsonForm.UNKNOWN);
        }
        return content.count() > 0
                && switch (content.field.type) {
                    case ENUM -> content.number() == 0;
                    case DOUBLE -> Double.isFinite(Double.longBitsToDouble(content.number()));
                    case MESSAGE ->
                            content.field.message().form != JsonForm.UNWRAPPED
                                    || hasPlainJson(content.merged());
                    default -> true;
                };
    }

    private void object(MessageView message) throws IOException {
        json.writeStartObject();
        for (Values values : message.fields()) {
            if (!values.isImplied()) {
                json.writeFieldName(values.field.name);
                field(message, values);
            }
        }
        if (message.hasUnknown()) {
            json.writeBinaryField(JsonForm.UNKNOWN, message.unknown());
        }
        json.writeEndObject();
    }

    /** A value outside the type's range, such as milliseconds given as seconds, stays readable. */
    private void time(MessageView message) throws IOException {
        TimeValue time =
                new TimeValue(
                        message.type.form, message.at(0).number(), (int) message.at(1).number());
        if (time.inRange() && !message.hasUnknown()) {
            json.writeString(time.text());
        } else {
            object(message);
        }
    }

    private void field(MessageView owner, Values values) throws IOException {
        Field field = values.field;
        if (field.map) {
            map(owner, values);
        } else if (field.repeated) {
            list(values);
        } else if (field.isMessage()) {
            message(values.merged());
        } else if (field.isNumeric()) {
            number(field, values.number());
        } else {
            bytes(field, values.bytes(0));
        }
    }

    private void list(Values values) throws IOException {
        json.writeStartArray();
        if (values.field.isNumeric()) {
            for (PrimitiveIterator.OfLong numbers = values.numbers(); numbers.hasNext(); ) {
                number(values.field, numbers.nextLong());
            }
        } else {
            for (int i = 0; i < values.count(); i++) {
                if (values.field.isMessage()) {
                    message(values.message(i));
                } else {
                    bytes(values.field, values.bytes(i));
                }
            }
        }
        json.writeEndArray();
    }

    private void map(MessageView owner, Values entries) throws IOException {
        Map<String, Integer> lastByKey = new LinkedHashMap<>();
        for (int i = 0; i < entries.count(); i++) {
            Values key = entries.message(i).at(0);
            String name =
                    key.field.isNumeric()
                            ? Numbers.text(key.field, key.number())
                            : new String(key.bytes(0), UTF_8);
            if (lastByKey.put(name, i) == null) {
                owner.holdEntry();
            }
        }
        json.writeStartObject();
        for (Map.Entry<String, Integer> last : lastByKey.entrySet()) {
            json.writeFieldName(last.getKey());
            MessageView entry = entries.message(last.getValue());
            field(entry, entry.at(1));
        }
        json.writeEndObject();
    }

    private void bytes(Field field, byte[] value) throws IOException {
        if (field.type == STRING) {
            json.writeUTF8String(value, 0, value.length);
        } else {
            json.writeBinary(value);
        }
    }

    private void number(Field field, long value) throws IOException {
        switch (field.type) {
            case BOOL -> json.writeBoolean(value != 0);
            case FLOAT -> json.writeNumber(Float.intBitsToFloat((int) value));
            case DOUBLE -> json.writeNumber(Double.longBitsToDouble(value));
            case INT64, UINT64, SINT64, FIXED64, SFIXED64 ->
                    json.writeString(Numbers.text(field, value));
            case ENUM -> enumValue(field, (int) value);
            default -> json.writeNumber(value);
        }
    }

    private void enumValue(Field field, int number) throws IOException {
        var known = field.descriptor.getEnumType().findValueByNumber(number);
        if (field.isNullValue() && number == 0) {
            json.writeNull();
        } else if (known == null && field.closedEnum) {
            json.writeStartObject();
            json.writeNumberField(JsonForm.UNKNOWN, number);
            json.writeEndObject();
        } else if (known == null) {
            json.writeNumber(number);
        } else {
            json.writeString(known.getName());
        }
    }

    /** The generator writes only through the method that takes an array. */
    private static final class LimitedOutput extends ByteArrayOutputStream {
        private final int maxBytes;

        LimitedOutput(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if (length > maxBytes - count) {
                throw InvalidValueException.tooLarge("the JSON exceeds " + maxBytes + " bytes");
            }
            super.write(bytes, offset, length);
        }
    }
}

package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BOOL;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.JsonTrees;
import io.mlog.formats.protobuf.WireOutput.Span;
import io.mlog.protocol.JsonErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes JSON as a payload while it reads it. Like the libraries, it orders fields by number and
 * leaves out implied values, so that a key gets the same bytes, and so the same partition.
 */
final class JsonEncoder {
    private final JsonParser json;
    private final WireOutput out;
    private int depth;

    private JsonEncoder(JsonParser json, WireOutput out) {
        this.json = json;
        this.out = out;
    }

    static void encode(MessageType type, byte[] document, WireOutput out) {
        try (JsonParser json = JsonTrees.STREAMS.createParser(document)) {
            if (json.nextToken() == null) {
                throw new InvalidValueException("", "the JSON is empty");
            }
            new JsonEncoder(json, out).message(type);
            if (json.nextToken() != null) {
                throw new InvalidValueException("", "more text follows the JSON document");
            }
        } catch (JsonProcessingException e) {
            throw new InvalidValueException("", "invalid JSON: " + JsonErrors.describe(e));
        } catch (IOException e) {
            throw new InvalidValueException("", "invalid JSON: " + e.getMessage());
        }
    }

    private void message(MessageType type) throws IOException {
        WireInput.requireDepth(++depth);
        switch (type.form) {
            case OBJECT -> object(type);
            case TIMESTAMP, DURATION -> time(type);
            case UNWRAPPED, VALUE -> {
                if (json.hasToken(JsonToken.START_OBJECT) && JsonForm.UNKNOWN.equals(firstName())) {
                    out.append(wireFields(type));
                    requireEndAfterUnknown();
                } else {
                    field(type.at(type.form == JsonForm.VALUE ? indexOfKind() : 0));
                }
            }
        }
        depth--;
    }

    /** Enters an object, unless {@link #message} already has. Returns null if it is empty. */
    private @Nullable String firstName() throws IOException {
        if (!json.hasToken(JsonToken.FIELD_NAME) && !json.hasToken(JsonToken.END_OBJECT)) {
            expect(JsonToken.START_OBJECT, "an object");
            json.nextToken();
        }
        return json.hasToken(JsonToken.FIELD_NAME) ? json.currentName() : null;
    }

    /** Reads the value of {@link JsonForm#UNKNOWN} as fields of this type in the wire format. */
    private byte[] wireFields(MessageType type) throws IOException {
        try {
            json.nextToken();
            expect(JsonToken.VALUE_STRING, "a base64 string");
            byte[] fields = base64(json.getText());
            PayloadValidator.requireReadable(type, ByteBuffer.wrap(fields), depth);
            return fields;
        } catch (InvalidValueException e) {
            throw e.within(JsonForm.UNKNOWN);
        }
    }

    /** A declared field among them would replace the value that the JSON shows. */
    private byte[] undeclaredFields(MessageType type) throws IOException {
        byte[] fields = wireFields(type);
        for (WireInput in = new WireInput(ByteBuffer.wrap(fields)); in.hasMore(); ) {
            int tag = in.tag();
            Field declared = type.field(tag >>> 3);
            if (declared != null) {
                throw new InvalidValueException(
                        JsonForm.UNKNOWN,
                        "it contains the declared field '%s': set that field by its name instead"
                                .formatted(declared.name));
            }
            in.skip(tag, 0);
        }
        return fields;
    }

    private void requireEndAfterUnknown() throws IOException {
        if (json.nextToken() != JsonToken.END_OBJECT) {
            throw new InvalidValueException(JsonForm.UNKNOWN, "it must be the only key here");
        }
    }

    /** The member of google.protobuf.Value for the current token. */
    private int indexOfKind() {
        return switch (json.currentToken()) {
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> 1;
            case VALUE_STRING -> 2;
            case VALUE_TRUE, VALUE_FALSE -> 3;
            case FIELD_NAME, END_OBJECT -> 4;
            case START_ARRAY -> 5;
            default -> 0;
        };
    }

    private void time(MessageType type) throws IOException {
        if (json.hasToken(JsonToken.START_OBJECT)) {
            object(type);
            return;
        }
        expect(JsonToken.VALUE_STRING, "a string for " + type.fullName());
        TimeValue time = TimeValue.parse(type.form, json.getText());
        number(type.at(0), time.seconds(), true);
        number(type.at(1), time.nanos(), true);
    }

    private void object(MessageType type) throws IOException {
        int start = out.size();
        Map<Integer, Span> written = new TreeMap<>();
        Map<OneofDescriptor, Field> oneofs = new HashMap<>();
        boolean ordered = true;
        int previous = 0;
        byte[] unknown = {};
        for (String name = firstName(); name != null; name = json.nextFieldName()) {
            if (name.equals(JsonForm.UNKNOWN)) {
                unknown = undeclaredFields(type);
                continue;
            }
            Field field = type.field(name);
            if (field == null) {
                throw new InvalidValueException(name, type.fullName() + " has no such field");
            }
            if (json.nextToken() != JsonToken.VALUE_NULL || acceptsNull(field)) {
                member(field, written, oneofs);
                ordered &= field.number > previous;
                previous = field.number;
            }
        }
        for (Field field : type.required()) {
            if (!written.containsKey(field.number)) {
                throw PayloadValidator.missing(field);
            }
        }
        if (!ordered) {
            out.reorder(start, written.values());
        }
        out.append(unknown);
    }

    private static boolean acceptsNull(Field field) {
        return !field.repeated
                && (field.isNullValue()
                        || (field.isMessage() && field.message().form == JsonForm.VALUE));
    }

    private void member(Field field, Map<Integer, Span> written, Map<OneofDescriptor, Field> oneofs)
            throws IOException {
        if (written.containsKey(field.number)) {
            throw new InvalidValueException(field.name, "the field is given twice");
        }
        Field rival = field.oneof == null ? null : oneofs.put(field.oneof, field);
        if (rival != null) {
            throw new InvalidValueException(
                    field.name, "'" + rival.name + "' of the same oneof is set too");
        }
        int start = out.size();
        try {
            field(field);
        } catch (InvalidValueException e) {
            throw e.within(field.name);
        }
        written.put(field.number, new Span(start, out.size()));
    }

    private void field(Field field) throws IOException {
        if (field.map) {
            map(field);
        } else if (field.repeated) {
            list(field);
        } else {
            value(field, field.implicitPresence);
        }
    }

    private void list(Field field) throws IOException {
        expect(JsonToken.START_ARRAY, "an array");
        if (json.nextToken() == JsonToken.END_ARRAY) {
            return;
        }
        boolean packed = field.descriptor.isPacked();
        int start = packed ? out.open(field) : 0;
        for (int i = 0; !json.hasToken(JsonToken.END_ARRAY); i++, json.nextToken()) {
            try {
                if (packed) {
                    out.number(field, readNumber(field));
                } else {
                    value(field, false);
                }
            } catch (InvalidValueException e) {
                throw e.within("[" + i + "]");
            }
        }
        if (packed) {
            out.close(field, start);
        }
    }

    private void map(Field field) throws IOException {
        Field key = field.message().at(0);
        depth++;
        for (String name = firstName(); name != null; name = json.nextFieldName()) {
            WireInput.requireDepth(depth);
            try {
                int start = out.open(field);
                if (key.isNumeric()) {
                    number(key, Numbers.parse(key, name), false);
                } else {
                    out.bytes(key, utf8(name));
                }
                json.nextToken();
                value(field.message().at(1), false);
                out.close(field, start);
            } catch (InvalidValueException e) {
                throw e.within(name);
            }
        }
        depth--;
    }

    private void value(Field field, boolean omitDefault) throws IOException {
        if (field.isMessage()) {
            int start = out.open(field);
            message(field.message());
            out.close(field, start);
        } else if (field.isNumeric()) {
            number(field, readNumber(field), omitDefault);
        } else {
            expect(JsonToken.VALUE_STRING, field.type == STRING ? "a string" : "a base64 string");
            byte[] bytes = field.type == STRING ? utf8(json.getText()) : base64(json.getText());
            if (bytes.length > 0 || !omitDefault) {
                out.bytes(field, bytes);
            }
        }
    }

    private void number(Field field, long value, boolean omitDefault) {
        if (value != 0 || !omitDefault) {
            out.tag(field.number, field.wireType);
            out.number(field, value);
        }
    }

    private long readNumber(Field field) throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.VALUE_NULL && field.isNullValue()) {
            return 0;
        }
        if (token == JsonToken.START_OBJECT
                && field.closedEnum
                && JsonForm.UNKNOWN.equals(firstName())) {
            json.nextToken();
            expect(JsonToken.VALUE_NUMBER_INT, "a number");
            int number = json.getIntValue();
            requireEndAfterUnknown();
            return number;
        }
        if (field.type == BOOL
                ? !token.isBoolean()
                : !token.isNumeric() && token != JsonToken.VALUE_STRING) {
            throw mismatch(field.typeName());
        }
        return Numbers.parse(field, json.getText());
    }

    private static byte[] utf8(String text) {
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                throw new InvalidValueException("", "the string has an unpaired surrogate");
            }
        }
        return text.getBytes(UTF_8);
    }

    private static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
        } catch (IllegalArgumentException e) {
            throw new InvalidValueException("", "the string is not valid base64");
        }
    }

    private void expect(JsonToken token, String expected) throws IOException {
        if (!json.hasToken(token)) {
            throw mismatch(expected);
        }
    }

    private InvalidValueException mismatch(String expected) throws IOException {
        String found =
                switch (json.currentToken()) {
                    case START_OBJECT, FIELD_NAME, END_OBJECT -> "an object";
                    case START_ARRAY -> "an array";
                    case VALUE_STRING -> "a string";
                    default -> json.getText();
                };
        return new InvalidValueException("", "expected " + expected + ", but found " + found);
    }
}

package io.mlog.formats.protobuf;

import static io.mlog.formats.protobuf.Examples.fromJson;
import static io.mlog.formats.protobuf.Examples.parse;
import static io.mlog.formats.protobuf.Examples.toJson;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.mlog.formats.InvalidValueException;
import io.mlog.scale.Scale;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares our reader and writer with protobuf-java's DynamicMessage. */
@Tag("scaled")
@Timeout(600)
class ProtobufReaderPropertyTest {
    private static final int ROUNDS = Scale.of(300, 1000);
    private static final String PROTO3 =
            """
            syntax = "proto3";
            message M {
              int32 a = 1; int64 b = 2; uint32 c = 3; uint64 d = 4; sint32 e = 5; sint64 f = 6;
              fixed32 g = 7; fixed64 h = 8; sfixed32 i = 9; sfixed64 j = 10; float k = 11; double l = 12;
              bool m = 13; string n = 14; bytes o = 15; E p = 16; M q = 17; optional int32 r = 18;
              repeated sint32 s = 19; repeated double t = 20 [packed = false]; repeated string u = 21;
              repeated M v = 22; repeated E w = 23; map<string, M> x = 24; map<uint64, bytes> y = 25;
              oneof z { M z1 = 26; string z2 = 27; fixed32 z3 = 536870911; }
              enum E { A = 0; B = -1; }
            }
            """;
    private static final String PROTO2 =
            """
            message M {
              required int32 a = 1; optional bytes b = 2; optional E c = 3 [default = B]; repeated E d = 4;
              repeated group G = 5 { required bool x = 1; optional M y = 2; }
              repeated fixed64 e = 6 [packed = true]; optional group H = 7 { repeated float z = 1; }
              enum E { A = 1; B = 7; }
            }
            """;
    private static final String WELL_KNOWN =
            """
            syntax = "proto3";
            import "google/protobuf/any.proto"; import "google/protobuf/duration.proto";
            import "google/protobuf/field_mask.proto"; import "google/protobuf/struct.proto";
            import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
            message M {
              google.protobuf.Any a = 1; google.protobuf.Duration b = 2; google.protobuf.FieldMask c = 3;
              google.protobuf.Struct d = 4; repeated google.protobuf.Value e = 5; google.protobuf.Value f = 6;
              google.protobuf.ListValue g = 7; google.protobuf.Timestamp h = 8;
              repeated google.protobuf.DoubleValue i = 9; google.protobuf.BytesValue j = 10;
              optional google.protobuf.NullValue k = 11;
            }
            """;

    private final Random random = new Random(34);

    /** Whether random messages get fields and enum numbers that their schema does not declare. */
    private boolean undeclared;

    @ParameterizedTest
    @ValueSource(strings = {PROTO3, PROTO2, WELL_KNOWN})
    void undeclaredFieldsAndEnumNumbersSurviveJson(String text) {
        undeclared = true;
        ProtobufSchema schema = parse(text);
        Descriptor type = type(text);
        for (int i = 0; i < 3 * ROUNDS; i++) {
            byte[] record = record(message(type, 0).toByteString());
            String json = toJson(schema, record);

            assertThat(fromJson(schema, json)).as(json).isEqualTo(record);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PROTO3, PROTO2})
    void aRandomMessageIsValidAndSurvivesJson(String text) {
        ProtobufSchema schema = parse(text);
        Descriptor type = type(text);
        for (int i = 0; i < ROUNDS; i++) {
            byte[] record = record(message(type, 0).toByteString());

            Examples.validate(schema, record);
            assertThat(fromJson(schema, toJson(schema, record))).isEqualTo(record);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PROTO3, PROTO2})
    void concatenatedMessagesMergeAsInTheLibrary(String text) {
        ProtobufSchema schema = parse(text);
        Descriptor type = type(text);
        for (int i = 0; i < ROUNDS; i++) {
            byte[] record =
                    record(message(type, 0).toByteString().concat(message(type, 0).toByteString()));

            assertThat(isValid(schema, record)).isTrue();
            assertSameContent(schema, type, record);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PROTO3, PROTO2})
    void mutatedBytesAreValidIfTheLibraryReadsThemWithoutUnknownFields(String text) {
        ProtobufSchema schema = parse(text);
        Descriptor type = type(text);
        int valid = 0;
        for (int i = 0; i < 5 * ROUNDS; i++) {
            byte[] record = mutated(record(message(type, 1).toByteString()));
            Message expected = read(type, record);
            if (isValid(schema, record)) {
                valid++;
                assertThat(expected != null && isFullyKnown(expected))
                        .as(HexFormat.of().formatHex(record))
                        .isTrue();
                assertSameContent(schema, type, record);
            } else if (expected != null && isFullyKnown(expected)) {
                // The library ignores excess bits in varints, and checks required fields after
                // merging.
                assertThatThrownBy(() -> Examples.validate(schema, record))
                        .as(HexFormat.of().formatHex(record))
                        .hasMessageFindingMatch(
                                "field number \\d{9,} is invalid|length is \\d{10,}|10 bytes|required field");
            } else {
                decodeOrReject(schema, record);
            }
        }
        assertThat(valid).isBetween(ROUNDS / 2, 4 * ROUNDS);
    }

    private static void assertSameContent(ProtobufSchema schema, Descriptor type, byte[] record) {
        assertThat(content(read(type, fromJson(schema, toJson(schema, record)))))
                .as(HexFormat.of().formatHex(record))
                .isEqualTo(content(read(type, record)));
    }

    /** DynamicMessage keeps a map as a list, in which a key can occur twice. */
    private static Object content(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(ProtobufReaderPropertyTest::content).toList();
        }
        if (!(value instanceof Message message)) {
            return String.valueOf(value instanceof ByteString bytes ? base64(bytes) : value);
        }
        Map<Object, Object> fields = new HashMap<>();
        message.getAllFields()
                .forEach((field, v) ->
                        fields.put(
                                field.getName(),
                                field.isMapField() ? entries(field, (List<?>) v) : content(v)));
        return fields;
    }

    private static String base64(ByteString bytes) {
        return Examples.base64(bytes.toByteArray());
    }

    private static Map<Object, Object> entries(FieldDescriptor map, List<?> list) {
        List<FieldDescriptor> parts = map.getMessageType().getFields();
        Map<Object, Object> entries = new HashMap<>();
        for (Object element : list) {
            Message entry = (Message) element;
            entries.put(entry.getField(parts.get(0)), content(entry.getField(parts.get(1))));
        }
        return entries;
    }

    private static boolean isFullyKnown(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().allMatch(ProtobufReaderPropertyTest::isFullyKnown);
        }
        return !(value instanceof Message message)
                || (message.getUnknownFields().asMap().isEmpty()
                        && message.getAllFields().values().stream()
                                .allMatch(ProtobufReaderPropertyTest::isFullyKnown));
    }

    private static boolean isValid(ProtobufSchema schema, byte[] record) {
        try {
            Examples.validate(schema, record);
            return true;
        } catch (InvalidValueException e) {
            return false;
        }
    }

    private static void decodeOrReject(ProtobufSchema schema, byte[] record) {
        try {
            assertThat(toJson(schema, record)).startsWith("{").endsWith("}");
        } catch (InvalidValueException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }

    private static @Nullable Message read(Descriptor type, byte[] record) {
        try {
            return DynamicMessage.parseFrom(type, Arrays.copyOfRange(record, 1, record.length));
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static Descriptor type(String text) {
        return Linker.link(text, List.of()).file().getMessageTypes().getFirst();
    }

    private static byte[] record(ByteString payload) {
        return ByteString.copyFrom(new byte[1]).concat(payload).toByteArray();
    }

    private byte[] mutated(byte[] record) {
        if (record.length == 1) {
            return record;
        }
        int at = 1 + random.nextInt(record.length - 1);
        if (random.nextInt(8) == 0) {
            return Arrays.copyOf(record, at);
        }
        record[at] ^= (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt());
        return record;
    }

    private Message message(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRequired() || (depth < 4 && random.nextInt(2 + 3 * depth) == 0)) {
                if (field.isMapField()) {
                    message.addRepeatedField(field, entry(field.getMessageType(), depth));
                } else if (field.isRepeated()) {
                    for (int i = random.nextInt(4); i > 0; i--) {
                        message.addRepeatedField(field, value(field, depth));
                    }
                } else {
                    message.setField(field, value(field, depth));
                }
            }
        }
        if (undeclared && random.nextInt(6) == 0) {
            message.setUnknownFields(unknownFields(random.nextBoolean()));
        }
        return message.build();
    }

    private UnknownFieldSet unknownFields(boolean withGroup) {
        var field =
                UnknownFieldSet.Field.newBuilder()
                        .addVarint(random.nextLong())
                        .addFixed32(random.nextInt())
                        .addLengthDelimited(ByteString.copyFrom(Examples.hex("00ff")));
        if (withGroup) {
            field.addGroup(unknownFields(false));
        }
        return UnknownFieldSet.newBuilder()
                .addField(100 + random.nextInt(100), field.build())
                .build();
    }

    private Message entry(Descriptor type, int depth) {
        DynamicMessage.Builder entry = DynamicMessage.newBuilder(type);
        type.getFields().forEach(field -> entry.setField(field, value(field, depth)));
        return entry.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        long bits = random.nextLong() >> random.nextInt(64);
        return switch (field.getJavaType()) {
            case INT -> (int) bits;
            case LONG -> bits;
            case FLOAT ->
                    Float.intBitsToFloat(Float.floatToIntBits(Float.intBitsToFloat((int) bits)));
            case DOUBLE ->
                    Double.longBitsToDouble(Double.doubleToLongBits(Double.longBitsToDouble(bits)));
            case BOOLEAN -> bits > 0;
            case STRING ->
                    List.of("", "@unknown", "plain and long", "\"\\\n\0", "é€😀")
                            .get(random.nextInt(5));
            case BYTE_STRING -> ByteString.copyFrom(Examples.hex("00ff7f80"), 0, random.nextInt(5));
            case ENUM -> {
                var values = field.getEnumType().getValues();
                yield undeclared && random.nextInt(4) == 0
                        ? field.getEnumType().findValueByNumberCreatingIfUnknown((int) bits)
                        : values.get(random.nextInt(values.size()));
            }
            case MESSAGE -> message(field.getMessageType(), depth + 1);
        };
    }
}

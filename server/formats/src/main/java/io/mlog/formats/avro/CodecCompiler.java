package io.mlog.formats.avro;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Builds the codecs of a schema, one for each named type however often it is used. */
final class CodecCompiler {
    private final Map<String, Codec> named = new HashMap<>();

    private CodecCompiler() {}

    static Codec compile(Schema schema) {
        // Confluent's serializers write a value of the schema "bytes" without its length.
        return schema.getType() == Schema.Type.BYTES
                ? binary(schema, BytesCodec.WHOLE_PAYLOAD)
                : new CodecCompiler().codec(schema);
    }

    private Codec codec(Schema type) {
        return switch (type.getType()) {
            case NULL -> Primitive.NULL;
            case BOOLEAN -> Primitive.BOOLEAN;
            case INT -> TimeCodec.of(logicalName(type), Primitive.INT);
            case LONG -> TimeCodec.of(logicalName(type), Primitive.LONG);
            case FLOAT -> Primitive.FLOAT;
            case DOUBLE -> Primitive.DOUBLE;
            case STRING ->
                    logicalName(type).equals("uuid")
                            ? new UuidCodec(Primitive.STRING)
                            : Primitive.STRING;
            case BYTES -> binary(type, BytesCodec.WITH_LENGTH);
            case FIXED ->
                    named.computeIfAbsent(
                            type.getFullName(), name -> binary(type, type.getFixedSize()));
            case ENUM -> named.computeIfAbsent(type.getFullName(), name -> new EnumCodec(type));
            case ARRAY -> new CollectionCodec(codec(type.getElementType()), false);
            case MAP -> new CollectionCodec(codec(type.getValueType()), true);
            case UNION -> new UnionCodec(type, codecs(type.getTypes()));
            case RECORD -> record(type);
        };
    }

    /** The library ignores a logical type that does not suit its underlying type. */
    static String logicalName(Schema type) {
        LogicalType logical = type.getLogicalType();
        return logical == null ? "" : logical.getName();
    }

    private static Codec binary(Schema type, int size) {
        var bytes = new BytesCodec(size);
        if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return DecimalCodec.of(bytes, decimal.getPrecision(), decimal.getScale());
        }
        return size == UuidCodec.BYTES && logicalName(type).equals("uuid")
                ? new UuidCodec(bytes)
                : bytes;
    }

    private Codec record(Schema type) {
        Codec known = named.get(type.getFullName());
        if (known != null) {
            return known;
        }
        var record = new RecordCodec(type);
        named.put(type.getFullName(), record);
        record.define(codecs(type.getFields().stream().map(Schema.Field::schema).toList()));
        return record;
    }

    private Codec[] codecs(List<Schema> types) {
        var codecs = new Codec[types.size()];
        for (int i = 0; i < codecs.length; i++) {
            codecs[i] = codec(types.get(i));
        }
        return codecs;
    }
}

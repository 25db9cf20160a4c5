package io.mlog.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.StringJoiner;

/** How a message is written in JSON. Only some of Google's well-known types are not objects. */
enum JsonForm {
    OBJECT,
    TIMESTAMP,
    DURATION,
    /** The value of the only field: wrappers, Struct and ListValue. */
    UNWRAPPED,
    /** Any JSON value: google.protobuf.Value. */
    VALUE;

    /**
     * The key for what the proto3 mapping would lose. In a message, it holds the undeclared fields
     * in Base64. As the only key, it holds a whole wrapper, Struct, ListValue or Value, or a number
     * that a closed enum does not declare.
     */
    static final String UNKNOWN = "@unknown";

    private static final String PACKAGE = "google.protobuf.";

    /** It checks the fields too, because a schema can declare these names in another way. */
    static JsonForm of(Descriptor message) {
        if (!message.getFullName().startsWith(PACKAGE) || message.isExtendable()) {
            return OBJECT;
        }
        StringJoiner fields = new StringJoiner(" ", "(", ")");
        for (FieldDescriptor field : message.getFields()) {
            String label = field.isMapField() ? "MAP" : field.isRepeated() ? "LIST" : "";
            fields.add(field.getNumber() + ":" + (label.isEmpty() ? field.getType() : label));
        }
        return switch (message.getFullName().substring(PACKAGE.length()) + fields) {
            case "Timestamp(1:INT64 2:INT32)" -> TIMESTAMP;
            case "Duration(1:INT64 2:INT32)" -> DURATION;
            case "Value(1:ENUM 2:DOUBLE 3:STRING 4:BOOL 5:MESSAGE 6:MESSAGE)" -> VALUE;
            case "Struct(1:MAP)",
                    "ListValue(1:LIST)",
                    "DoubleValue(1:DOUBLE)",
                    "FloatValue(1:FLOAT)",
                    "Int64Value(1:INT64)",
                    "UInt64Value(1:UINT64)",
                    "Int32Value(1:INT32)",
                    "UInt32Value(1:UINT32)",
                    "BoolValue(1:BOOL)",
                    "StringValue(1:STRING)",
                    "BytesValue(1:BYTES)" ->
                    UNWRAPPED;
            default -> OBJECT;
        };
    }
}

package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.ENUM;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the readers need to know about a field, which its descriptor would compute on each call. */
final class Field {
    static final int MAX_NUMBER = (1 << 29) - 1;

    final FieldDescriptor descriptor;

    /** As declared; for an extension, its full name in square brackets. */
    final String name;

    final int number;
    final FieldDescriptor.Type type;
    final int wireType;
    final boolean repeated;
    final boolean map;
    final boolean required;

    /** The place among the required fields of its message, if it is one. */
    final int requiredIndex;

    /** Whether a value of zero means the same as no value. */
    final boolean implicitPresence;

    final boolean closedEnum;
    final @Nullable OneofDescriptor oneof;
    private final @Nullable MessageType message;

    Field(FieldDescriptor descriptor, @Nullable MessageType message, int requiredIndex) {
        this.descriptor = descriptor;
        this.message = message;
        this.requiredIndex = requiredIndex;
        name =
                descriptor.isExtension()
                        ? "[" + descriptor.getFullName() + "]"
                        : descriptor.getName();
        number = descriptor.getNumber();
        type = descriptor.getType();
        wireType = descriptor.getLiteType().getWireType();
        repeated = descriptor.isRepeated();
        map = descriptor.isMapField();
        required = descriptor.isRequired();
        implicitPresence = !repeated && !descriptor.hasPresence();
        closedEnum = type == ENUM && descriptor.getEnumType().isClosed();
        oneof = descriptor.getRealContainingOneof();
    }

    boolean isMessage() {
        return message != null;
    }

    MessageType message() {
        return Objects.requireNonNull(message);
    }

    /** Numbers, bools and enums, which can be packed. */
    boolean isNumeric() {
        return wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED && type != GROUP;
    }

    boolean isNullValue() {
        return type == ENUM
                && descriptor.getEnumType().getFullName().equals("google.protobuf.NullValue");
    }

    String typeName() {
        if (map) {
            return "map<"
                    + message().at(0).elementName()
                    + ", "
                    + message().at(1).elementName()
                    + ">";
        }
        return elementName();
    }

    private String elementName() {
        return switch (type) {
            case MESSAGE -> descriptor.getMessageType().getFullName();
            case GROUP -> "group " + descriptor.getMessageType().getFullName();
            case ENUM -> descriptor.getEnumType().getFullName();
            default -> type.name().toLowerCase(Locale.ROOT);
        };
    }
}

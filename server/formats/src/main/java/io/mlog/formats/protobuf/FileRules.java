package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BYTES;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.DOUBLE;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.ENUM;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FLOAT;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.MESSAGE;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The rules of the language that protoc checks and protobuf-java does not. Clients in other
 * languages cannot load a file that breaks them.
 */
final class FileRules {
    private static final Pattern PACKAGE =
            Pattern.compile("([A-Za-z_]\\w*+(\\.[A-Za-z_]\\w*+)*+)?");
    private static final Set<FieldDescriptor.Type> NOT_KEYS =
            EnumSet.of(FLOAT, DOUBLE, BYTES, ENUM, MESSAGE, GROUP);

    private FileRules() {}

    /** Whether the field declares its message. In editions, a group is only an encoding. */
    static boolean isGroup(FieldDescriptor field) {
        return field.getType() == GROUP && !Editions.usedBy(field.getFile().toProto());
    }

    /** Checks what must be right before the imports are loaded. */
    static void checkHeader(FileDescriptorProto file) {
        if (file.getOptionDependencyCount() > Limits.REFERENCES) {
            throw new InvalidSchemaException(
                    "the file has more than " + Limits.REFERENCES + " imports of options");
        }
        if (Editions.usedBy(file)) {
            Editions.named(Editions.nameOf(file.getEdition()));
        } else if (!Set.of("", "proto2", "proto3").contains(file.getSyntax())) {
            throw invalid("the syntax '%s' is unknown", file.getSyntax());
        }
        if (file.getPackage().length() > SchemaBudget.NAME_CHARS) {
            throw SchemaBudget.nameTooLong(file.getPackage());
        }
        if (!PACKAGE.matcher(file.getPackage()).matches()) {
            throw invalid("'%s' is not a valid package name", file.getPackage());
        }
        Set<String> imports = new HashSet<>();
        for (String name : file.getDependencyList()) {
            if (!imports.add(name)) {
                throw invalid("the file '%s' is imported twice", name);
            }
        }
    }

    private static InvalidSchemaException invalid(String format, String value) {
        return new InvalidSchemaException(format.replace("%s", Literals.shortened(value)));
    }

    static void check(FileDescriptor file) {
        boolean proto3 = file.toProto().getSyntax().equals("proto3");
        file.getEnumTypes().forEach(type -> enumeration(type, proto3));
        file.getExtensions().forEach(field -> field(field, proto3));
        for (Descriptor message : MessageTypes.declaredIn(file)) {
            message.getEnumTypes().forEach(type -> enumeration(type, proto3));
            message.getExtensions().forEach(field -> field(field, proto3));
            message.getFields().forEach(field -> field(field, proto3));
            message(message, proto3);
        }
    }

    private static void message(Descriptor message, boolean proto3) {
        DescriptorProto proto = message.toProto();
        Ranges ranges = new Ranges(message, 1);
        proto.getReservedRangeList().forEach(r -> ranges.add(r.getStart(), r.getEnd() - 1));
        proto.getExtensionRangeList().forEach(r -> ranges.add(r.getStart(), r.getEnd() - 1));
        require(
                !proto3 || proto.getExtensionRangeCount() == 0,
                message,
                "proto3 has no extension ranges");
        Set<String> reservedNames = new HashSet<>(proto.getReservedNameList());
        Set<String> jsonNames = new HashSet<>();
        for (FieldDescriptor field : message.getFields()) {
            require(!ranges.contains(field.getNumber()), field, "its number is reserved");
            require(!reservedNames.contains(field.getName()), field, "its name is reserved");
            require(
                    jsonNames.add(field.getJsonName()) || !proto3,
                    field,
                    "another field has the same JSON name");
        }
        message.getOneofs()
                .forEach(o -> require(o.getFieldCount() > 0, o, "a oneof needs a field"));
        if (proto.getOptions().getMapEntry()) {
            mapEntry(message, message.getFields());
        }
    }

    private static void mapEntry(Descriptor entry, List<FieldDescriptor> fields) {
        require(
                fields.size() == 2
                        && fields.get(0).getNumber() == 1
                        && fields.get(1).getNumber() == 2
                        && fields.stream().noneMatch(f -> f.isRepeated() || f.getType() == GROUP)
                        && entry.getRealOneofs().isEmpty(),
                entry,
                "a map entry must have the fields key = 1 and value = 2");
        require(
                !NOT_KEYS.contains(fields.get(0).getType()),
                entry,
                "the key of a map must be an integer, a bool or a string");
    }

    private static void field(FieldDescriptor field, boolean proto3) {
        int number = field.getNumber();
        require(number <= Field.MAX_NUMBER, field, "its number is above " + Field.MAX_NUMBER);
        require(number < 19_000 || number > 19_999, field, "Protobuf reserves 19000 to 19999");
        require(
                field.getContainingOneof() == null || !(field.isRepeated() || field.isRequired()),
                field,
                "a member of a oneof cannot be required, repeated or a map");
        require(
                !field.isExtension() || !field.isRequired(),
                field,
                "an extension cannot be required");
        if (proto3) {
            require(!field.isRequired(), field, "proto3 has no required fields");
            require(!field.hasDefaultValue(), field, "proto3 has no default values");
            require(field.getType() != GROUP, field, "proto3 has no groups");
        }
        if (Editions.usedBy(field.getFile().toProto())) {
            features(field, field.toProto());
        } else if (field.getType() == GROUP) {
            group(field, field.getMessageType());
        }
    }

    private static void features(FieldDescriptor field, FieldDescriptorProto proto) {
        require(
                proto.getType() != FieldDescriptorProto.Type.TYPE_GROUP,
                field,
                "editions have no groups; use features.message_encoding = DELIMITED");
        require(
                proto.getLabel() != FieldDescriptorProto.Label.LABEL_REQUIRED,
                field,
                "editions have no label 'required'; use features.field_presence");
        require(
                !proto.getOptions().hasPacked(),
                field,
                "editions have no option packed; use features.repeated_field_encoding");
        if (field.getContainingType().toProto().getOptions().getMapEntry()) {
            return;
        }
        FeatureSet own = proto.getOptions().getFeatures();
        boolean message = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        require(
                !own.hasFieldPresence()
                        || !(field.isRepeated() || field.isExtension() || proto.hasOneofIndex()),
                field,
                "a repeated field, an extension or a member of a oneof cannot set field_presence");
        require(
                !message || own.getFieldPresence() != FeatureSet.FieldPresence.IMPLICIT,
                field,
                "a message field cannot have implicit presence");
        require(
                field.isRepeated() || !own.hasRepeatedFieldEncoding(),
                field,
                "only a repeated field can set repeated_field_encoding");
        require(
                (message && !field.isMapField()) || !own.hasMessageEncoding(),
                field,
                "only a message field can set message_encoding");
        require(
                field.isRepeated()
                        || field.hasPresence()
                        || !(field.hasDefaultValue()
                                || (field.getType() == ENUM && field.getEnumType().isClosed())),
                field,
                "a field with implicit presence cannot have a default or a closed enum");
    }

    /** Only such a group can be written as text. */
    private static void group(FieldDescriptor field, Descriptor group) {
        Descriptor scope =
                field.isExtension() ? field.getExtensionScope() : field.getContainingType();
        require(
                group.getFile().equals(field.getFile())
                        && Objects.equals(scope, group.getContainingType())
                        && group.getName().toLowerCase(Locale.ROOT).equals(field.getName()),
                field,
                "a group must have the scope and the name of its field; use a message");
    }

    private static void enumeration(EnumDescriptor type, boolean proto3) {
        boolean open = proto3 || (Editions.usedBy(type.getFile().toProto()) && !type.isClosed());
        Ranges ranges = new Ranges(type, Integer.MIN_VALUE);
        type.toProto().getReservedRangeList().forEach(r -> ranges.add(r.getStart(), r.getEnd()));
        require(
                !open || type.getValues().getFirst().getNumber() == 0,
                type,
                "the first value of an enum must be 0, unless the enum is closed as in proto2");
        Set<String> reservedNames = new HashSet<>(type.toProto().getReservedNameList());
        Set<Integer> numbers = new HashSet<>();
        for (EnumValueDescriptor value : type.getValues()) {
            require(!ranges.contains(value.getNumber()), value, "its number is reserved");
            require(!reservedNames.contains(value.getName()), value, "its name is reserved");
            require(
                    numbers.add(value.getNumber()) || type.toProto().getOptions().getAllowAlias(),
                    value,
                    "another value has the same number; change it, or set allow_alias = true");
        }
    }

    private static void require(boolean valid, GenericDescriptor place, String rule) {
        if (!valid) {
            throw new InvalidSchemaException(place.getFullName() + ": " + rule);
        }
    }

    /** Inclusive ranges of numbers that must not overlap. */
    private static final class Ranges {
        private final TreeMap<Integer, Integer> lastByFirst = new TreeMap<>();
        private final GenericDescriptor owner;
        private final int min;

        Ranges(GenericDescriptor owner, int min) {
            this.owner = owner;
            this.min = min;
        }

        void add(int first, int last) {
            Map.Entry<Integer, Integer> below = lastByFirst.floorEntry(last);
            if (first < min || first > last || (below != null && below.getValue() >= first)) {
                require(
                        false,
                        owner,
                        "the range " + first + " to " + last + " is invalid or overlaps another");
            }
            lastByFirst.put(first, last);
        }

        boolean contains(int number) {
            Map.Entry<Integer, Integer> below = lastByFirst.floorEntry(number);
            return below != null && below.getValue() >= number;
        }
    }
}

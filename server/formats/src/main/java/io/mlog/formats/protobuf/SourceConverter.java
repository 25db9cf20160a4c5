package io.mlog.formats.protobuf;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_BYTES;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_ENUM;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_MESSAGE;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumOptions;
import com.google.protobuf.DescriptorProtos.EnumValueOptions;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofOptions;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceOptions;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.mlog.formats.InvalidSchemaException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import kotlin.ranges.IntRange;

/** Converts Wire's syntax tree to the descriptor that protoc would make of the same text. */
final class SourceConverter {
    private static final String PROTO2_HINT =
            "; without syntax = \"proto3\", a field starts with optional, required or repeated";
    private static final Map<String, FieldDescriptorProto.Type> SCALARS = new HashMap<>();

    /** Wire keeps a list for each kind of declaration, but message indexes depend on the order. */
    private static final Comparator<Location> SOURCE_ORDER =
            Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

    static {
        for (FieldDescriptorProto.Type type : FieldDescriptorProto.Type.values()) {
            if (type != TYPE_MESSAGE && type != TYPE_ENUM && type != TYPE_GROUP) {
                SCALARS.put(type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT), type);
            }
        }
    }

    private final OptionEncoder options;
    private final boolean proto3;

    private SourceConverter(OptionEncoder options, boolean proto3) {
        this.options = options;
        this.proto3 = proto3;
    }

    static ProtoFileElement parse(String text, SchemaBudget budget) {
        char[] prepared = SourceScanner.prepare(text, budget).toCharArray();
        try {
            return new ProtoParser(Location.get("schema"), prepared).readProtoFile();
        } catch (RuntimeException e) {
            String hint = text.contains("proto3") ? "" : PROTO2_HINT;
            // Wire reports errors with several of the standard exceptions.
            throw new InvalidSchemaException(
                    Literals.shortened(String.valueOf(e.getMessage()))
                            .replaceFirst(
                                    "(?s)Syntax error in schema:(\\d+):(\\d+): (.*)",
                                    "$3 (line $1, column $2)")
                            .replaceFirst(
                                    "(?s)^unexpected label: (\\S+)(.*)", "unexpected '$1'$2" + hint)
                            .replaceAll("schema:(\\d+):\\d+", "line $1"));
        }
    }

    static boolean isScalar(String type) {
        return SCALARS.containsKey(type);
    }

    static FileDescriptorProto convert(ProtoFileElement source, OptionEncoder options) {
        return new SourceConverter(options, source.getSyntax() == Syntax.PROTO_3).file(source);
    }

    private FileDescriptorProto file(ProtoFileElement source) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        String scope = Objects.requireNonNullElse(source.getPackageName(), "");
        if (!scope.isEmpty()) {
            file.setPackage(scope);
        }
        if (proto3) {
            file.setSyntax("proto3");
        }
        source.getImports().forEach(name -> file.addDependency(Literals.text(name)));
        for (String name : source.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(Literals.text(name));
        }
        for (String name : source.getWeakImports()) {
            file.addWeakDependency(file.getDependencyCount()).addDependency(Literals.text(name));
        }
        options.encode(source.getOptions(), scope, FileOptions.getDefaultInstance())
                .ifPresent(file::setOptions);
        for (TypeElement type : source.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message, scope));
            } else {
                file.addEnumType(enumeration((EnumElement) type, scope));
            }
        }
        file.addAllExtension(extensions(source.getExtendDeclarations(), scope));
        source.getServices().forEach(service -> file.addService(service(service, scope)));
        return file.build();
    }

    private DescriptorProto message(MessageElement source, String outer) {
        String scope = outer + "." + source.getName();
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(source.getName());
        options.encode(source.getOptions(), scope, MessageOptions.getDefaultInstance())
                .ifPresent(message::setOptions);
        Map<Location, Object> members = new TreeMap<>(SOURCE_ORDER);
        source.getNestedTypes().forEach(type -> members.put(type.getLocation(), type));
        source.getFields().forEach(field -> members.put(field.getLocation(), field));
        source.getGroups().forEach(group -> members.put(group.getLocation(), group));
        source.getOneOfs().forEach(oneof -> members.put(oneof.getLocation(), oneof));
        for (Object member : members.values()) {
            switch (member) {
                case MessageElement nested -> message.addNestedType(message(nested, scope));
                case EnumElement nested -> message.addEnumType(enumeration(nested, scope));
                case OneOfElement oneof -> addOneof(message, oneof, scope);
                default -> message.addField(member(message, member, scope));
            }
        }
        addOneofsOfOptionalFields(message);
        addRanges(message, source);
        return message.addAllExtension(extensions(source.getExtendDeclarations(), scope)).build();
    }

    private void addOneof(DescriptorProto.Builder message, OneOfElement source, String scope) {
        int index = message.getOneofDeclCount();
        var oneof = OneofDescriptorProto.newBuilder();
        options.encode(source.getOptions(), scope, OneofOptions.getDefaultInstance())
                .ifPresent(oneof::setOptions);
        message.addOneofDecl(oneof.setName(source.getName()));
        Map<Location, Object> members = new TreeMap<>(SOURCE_ORDER);
        source.getFields().forEach(field -> members.put(field.getLocation(), field));
        source.getGroups().forEach(group -> members.put(group.getLocation(), group));
        for (Object member : members.values()) {
            message.addField(member(message, member, scope).setOneofIndex(index));
        }
    }

    /** A descriptor has a oneof for each optional field of proto3, after the declared oneofs. */
    private static void addOneofsOfOptionalFields(DescriptorProto.Builder message) {
        Set<String> names = new HashSet<>();
        for (FieldDescriptorProto field : message.getFieldList()) {
            // Many equal names would make the search for a free name below very slow.
            if (!names.add(field.getName())) {
                throw new InvalidSchemaException(
                        message.getName()
                                + ": the field '"
                                + field.getName()
                                + "' is declared twice");
            }
        }
        message.getOneofDeclList().forEach(oneof -> names.add(oneof.getName()));
        for (int i = 0; i < message.getFieldCount(); i++) {
            FieldDescriptorProto field = message.getField(i);
            if (field.getProto3Optional()) {
                String name = (field.getName().startsWith("_") ? "" : "_") + field.getName();
                while (!names.add(name)) {
                    name = "X" + name;
                }
                message.setField(i, field.toBuilder().setOneofIndex(message.getOneofDeclCount()));
                message.addOneofDeclBuilder().setName(name);
            }
        }
    }

    private static void addRanges(DescriptorProto.Builder message, MessageElement source) {
        for (ReservedElement reserved : source.getReserveds()) {
            for (Object value : reserved.getValues()) {
                if (value instanceof String name) {
                    message.addReservedName(Literals.text(name));
                } else {
                    message.addReservedRangeBuilder()
                            .setStart(first(value))
                            .setEnd(last(value) + 1);
                }
            }
        }
        for (ExtensionsElement extensions : source.getExtensions()) {
            for (Object value : extensions.getValues()) {
                message.addExtensionRangeBuilder().setStart(first(value)).setEnd(last(value) + 1);
            }
        }
    }

    private static int first(Object numbers) {
        return numbers instanceof IntRange range ? range.getFirst() : (Integer) numbers;
    }

    private static int last(Object numbers) {
        return numbers instanceof IntRange range ? range.getLast() : (Integer) numbers;
    }

    /** Converts a field. A map or a group also adds its type to the message. */
    private FieldDescriptorProto.Builder member(
            DescriptorProto.Builder message, Object member, String scope) {
        if (member instanceof GroupElement group) {
            return group(message, group, scope);
        }
        FieldElement source = (FieldElement) member;
        FieldDescriptorProto.Builder field = field(source, scope);
        if (source.getType().startsWith("map<")) {
            String[] types = source.getType().replaceAll("^map<|>$| ", "").split(",", 2);
            String entry = Literals.mapEntryName(source.getName());
            message.addNestedType(
                    DescriptorProto.newBuilder()
                            .setName(entry)
                            .setOptions(MessageOptions.newBuilder().setMapEntry(true))
                            .addField(field("key", 1, types[0]))
                            .addField(field("value", 2, types[1])));
            field.setLabel(Label.LABEL_REPEATED).setTypeName(entry);
        }
        return field;
    }

    private FieldDescriptorProto.Builder group(
            DescriptorProto.Builder message, GroupElement source, String scope) {
        DescriptorProto.Builder type = DescriptorProto.newBuilder().setName(source.getName());
        source.getFields().forEach(field -> type.addField(member(type, field, scope)));
        message.addNestedType(type);
        return field(source.getName().toLowerCase(Locale.ROOT), source.getTag(), source.getName())
                .setType(TYPE_GROUP)
                .setLabel(
                        source.getLabel() == null
                                ? Label.LABEL_OPTIONAL
                                : Label.valueOf("LABEL_" + source.getLabel().name()));
    }

    private static FieldDescriptorProto.Builder field(String name, int number, String type) {
        FieldDescriptorProto.Builder field =
                FieldDescriptorProto.newBuilder()
                        .setName(name)
                        .setNumber(number)
                        .setLabel(Label.LABEL_OPTIONAL);
        FieldDescriptorProto.Type scalar = SCALARS.get(type);
        return scalar == null ? field.setTypeName(type) : field.setType(scalar);
    }

    private FieldDescriptorProto.Builder field(FieldElement source, String scope) {
        var field = field(source.getName(), source.getTag(), source.getType());
        if (source.getLabel() != null) {
            field.setLabel(Label.valueOf("LABEL_" + source.getLabel().name()));
            if (proto3 && field.getLabel() == Label.LABEL_OPTIONAL) {
                field.setProto3Optional(true);
            }
        }
        if (source.getJsonName() != null) {
            field.setJsonName(Literals.text(source.getJsonName()));
        }
        String value = source.getDefaultValue();
        if (value != null) {
            field.setDefaultValue(
                    field.getType() == TYPE_BYTES
                            ? TextFormat.escapeBytes(Literals.bytes(value))
                            : Literals.text(value));
        }
        options.encode(source.getOptions(), scope, FieldOptions.getDefaultInstance())
                .ifPresent(field::setOptions);
        return field;
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks, String scope) {
        List<FieldDescriptorProto> fields = new ArrayList<>();
        for (ExtendElement block : blocks) {
            for (FieldElement field : block.getFields()) {
                fields.add(field(field, scope).setExtendee(block.getName()).build());
            }
        }
        return fields;
    }

    private EnumDescriptorProto enumeration(EnumElement source, String scope) {
        EnumDescriptorProto.Builder type =
                EnumDescriptorProto.newBuilder().setName(source.getName());
        options.encode(source.getOptions(), scope, EnumOptions.getDefaultInstance())
                .ifPresent(type::setOptions);
        for (EnumConstantElement constant : source.getConstants()) {
            var value = type.addValueBuilder().setName(constant.getName());
            value.setNumber(constant.getTag());
            options.encode(constant.getOptions(), scope, EnumValueOptions.getDefaultInstance())
                    .ifPresent(value::setOptions);
        }
        for (ReservedElement reserved : source.getReserveds()) {
            for (Object value : reserved.getValues()) {
                if (value instanceof String name) {
                    type.addReservedName(Literals.text(name));
                } else {
                    // Wire reads "max" as the highest field number, also in an enum.
                    boolean max = value instanceof IntRange && last(value) == Field.MAX_NUMBER;
                    type.addReservedRangeBuilder()
                            .setStart(first(value))
                            .setEnd(max ? Integer.MAX_VALUE : last(value));
                }
            }
        }
        return type.build();
    }

    private ServiceDescriptorProto service(ServiceElement source, String scope) {
        var service = ServiceDescriptorProto.newBuilder().setName(source.getName());
        options.encode(source.getOptions(), scope, ServiceOptions.getDefaultInstance())
                .ifPresent(service::setOptions);
        for (RpcElement rpc : source.getRpcs()) {
            var method = service.addMethodBuilder().setName(rpc.getName());
            method.setInputType(rpc.getRequestType()).setOutputType(rpc.getResponseType());
            if (rpc.getRequestStreaming()) {
                method.setClientStreaming(true);
            }
            if (rpc.getResponseStreaming()) {
                method.setServerStreaming(true);
            }
            options.encode(rpc.getOptions(), scope, MethodOptions.getDefaultInstance())
                    .ifPresent(method::setOptions);
        }
        return service.build();
    }
}

package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Prints a linked file as .proto text. The text depends only on the file's meaning and on the order
 * of its declarations, and parsing it gives every message the same index again.
 *
 * <p>Wire's printer is not used because it moves nested messages after map fields, which changes
 * their indexes.
 */
final class SourcePrinter {
    private static final Set<String> KEYWORDS =
            Set.of(
                    ("enum extend extensions group map message oneof option optional repeated"
                                    + " required reserved stream")
                            .split(" "));

    enum Purpose {
        /** The text that clients get. */
        STORAGE,

        /**
         * The text by which schemas are compared. It has only what every client sends and every
         * release has stored: maps instead of explicit entries, only the fields of a group without
         * nested declarations, and nothing of an edition that generated code lacks.
         */
        IDENTITY
    }

    private final FileDescriptor file;
    private final Purpose purpose;
    private final boolean editions;
    private final OptionPrinter options;
    private final boolean sorted;
    private final boolean proto3;
    private final Set<String> innerNames = new HashSet<>();
    private final Set<Descriptor> keptEntries = new HashSet<>();
    private final Map<Descriptor, FieldDescriptor> extensionGroups = new HashMap<>();

    /** How many extensions of a file or message are printed. */
    private final Map<GenericDescriptor, Integer> printedExtensions = new HashMap<>();

    private final StringBuilder out = new StringBuilder();
    private int depth;

    private SourcePrinter(
            FileDescriptor file, OptionPrinter options, Purpose purpose, boolean sorted) {
        this.purpose = purpose;
        this.editions = Editions.usedBy(file.toProto());
        this.file = file;
        this.options = options;
        this.sorted = sorted;
        this.proto3 = file.toProto().getSyntax().equals("proto3");
    }

    /** With {@code sorted}, imports are ordered by name and fields by number. */
    static String print(
            Linker.Linked linked, OptionPrinter options, Purpose purpose, boolean sorted) {
        SourcePrinter printer = new SourcePrinter(linked.file(), options, purpose, sorted);
        if (purpose == Purpose.STORAGE) {
            printer.keptEntries.addAll(entriesToKeep(linked));
        }
        printer.file();
        String text = printer.out.toString();
        if (text.getBytes(UTF_8).length > Limits.SCHEMA_BYTES) {
            throw tooLong();
        }
        return text;
    }

    static InvalidSchemaException tooLong() {
        return new InvalidSchemaException(
                "the schema is too large: as formatted text, it has more than %d bytes"
                        .formatted(Limits.SCHEMA_BYTES));
    }

    /**
     * Java clients count the messages that the text declares, so an explicit entry stays if another
     * message follows it. Elsewhere it becomes a map, because protoc rejects explicit entries.
     */
    static List<Descriptor> entriesToKeep(Linker.Linked linked) {
        FileDescriptor file = linked.file();
        Set<String> explicit = linked.explicitEntries();
        List<Descriptor> kept = new ArrayList<>();
        int prefixChars = file.getPackage().isEmpty() ? 0 : file.getPackage().length() + 1;
        for (Descriptor message : MessageTypes.declaredIn(file)) {
            List<Descriptor> entries = new ArrayList<>();
            for (Descriptor nested : message.getNestedTypes()) {
                if (explicit.contains(nested.getFullName().substring(prefixChars))) {
                    entries.add(nested);
                } else if (!nested.toProto().getOptions().getMapEntry()) {
                    kept.addAll(entries);
                    entries.clear();
                }
            }
        }
        return kept;
    }

    private void findGroups(List<FieldDescriptor> extensions) {
        extensions.stream()
                .filter(FileRules::isGroup)
                .forEach(field -> extensionGroups.put(field.getMessageType(), field));
    }

    private void file() {
        findGroups(file.getExtensions());
        for (Descriptor message : MessageTypes.declaredIn(file)) {
            findGroups(message.getExtensions());
            message.getNestedTypes().forEach(type -> innerNames.add(type.getName()));
            message.getEnumTypes().forEach(type -> innerNames.add(type.getName()));
        }
        for (ServiceDescriptor service : file.getServices()) {
            service.getMethods().forEach(method -> innerNames.add(method.getName()));
        }
        if (editions) {
            line("edition = \"" + Editions.nameOf(file.toProto().getEdition()) + "\";");
        } else {
            line(proto3 ? "syntax = \"proto3\";" : "syntax = \"proto2\";");
        }
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        paragraph(imports(file.toProto()));
        paragraph(statements(file.toProto().getOptions()));
        file.getMessageTypes().forEach(this::message);
        file.getEnumTypes().forEach(this::enumeration);
        extensions(file.getExtensions(), file);
        file.getServices().forEach(this::service);
    }

    /** Imports are grouped by their kind, as clients that use Wire print them. */
    private List<String> imports(FileDescriptorProto proto) {
        Set<Integer> exported = Set.copyOf(proto.getPublicDependencyList());
        Set<Integer> weak = Set.copyOf(proto.getWeakDependencyList());
        List<String> lines = new ArrayList<>();
        for (String kind : List.of("", "public ", "weak ")) {
            for (int i = 0; i < proto.getDependencyCount(); i++) {
                if (kind.equals(
                        exported.contains(i) ? "public " : weak.contains(i) ? "weak " : "")) {
                    lines.add("import " + kind + Literals.quoted(proto.getDependency(i)) + ";");
                }
            }
        }
        if (sorted) {
            Collections.sort(lines);
        }
        if (editions && purpose == Purpose.STORAGE) {
            proto.getOptionDependencyList()
                    .forEach(name -> lines.add("import option " + Literals.quoted(name) + ";"));
        }
        return lines;
    }

    private void message(Descriptor message) {
        FieldDescriptor extension = extensionGroups.get(message);
        if (extension == null) {
            String visibility = visibility(message.toProto().getVisibility());
            body(visibility + "message " + message.getName(), message, sorted);
            return;
        }
        // The group's message gets its index from the position of the extend block.
        Descriptor parent = message.getContainingType();
        List<FieldDescriptor> all = parent == null ? file.getExtensions() : parent.getExtensions();
        extensions(all.subList(0, extension.getIndex() + 1), parent == null ? file : parent);
    }

    private String visibility(SymbolVisibility visibility) {
        return switch (editions ? visibility : SymbolVisibility.VISIBILITY_UNSET) {
            case VISIBILITY_UNSET -> "";
            case VISIBILITY_LOCAL -> "local ";
            case VISIBILITY_EXPORT -> "export ";
        };
    }

    private void reservedName(String name) {
        boolean bare = editions && name.matches("[A-Za-z_]\\w*");
        line("reserved " + (bare ? name : Literals.quoted(name)) + ";");
    }

    private void body(String header, Descriptor message, boolean sortsFields) {
        DescriptorProto proto = message.toProto();
        open(header, proto.getOptions());
        for (var range : proto.getReservedRangeList()) {
            line("reserved " + range(range.getStart(), range.getEnd() - 1, Field.MAX_NUMBER));
        }
        proto.getReservedNameList().forEach(this::reservedName);
        members(message, sortsFields);
        message.getEnumTypes().forEach(this::enumeration);
        for (var range : proto.getExtensionRangeList()) {
            line("extensions " + range(range.getStart(), range.getEnd() - 1, Field.MAX_NUMBER));
        }
        extensions(message.getExtensions(), message);
        close();
    }

    private static String range(int first, int last, int max) {
        return (first == last ? "" + first : first + " to " + (last == max ? "max" : last)) + ";";
    }

    /**
     * A map or a group declares a nested type at the place of its field. The other nested messages
     * are therefore printed between the fields where that keeps their indexes.
     */
    private void members(Descriptor message, boolean sortsFields) {
        List<FieldDescriptor> fields = new ArrayList<>(message.getFields());
        Set<Descriptor> implicit = new HashSet<>();
        fields.stream().filter(this::declaresType).forEach(f -> implicit.add(f.getMessageType()));
        if (sortsFields && fields.stream().noneMatch(FileRules::isGroup)) {
            fields.sort(Comparator.comparingInt(FieldDescriptor::getNumber));
        }
        Deque<Descriptor> nested = new ArrayDeque<>(message.getNestedTypes());
        Set<OneofDescriptor> printed = new HashSet<>();
        for (FieldDescriptor field : fields) {
            if (declaresType(field)) {
                nestedUntilImplicit(nested, implicit);
            }
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof == null) {
                field(field, message);
            } else if (printed.add(oneof)) {
                oneof(oneof, nested, implicit);
            }
        }
        nested.stream().filter(type -> !implicit.contains(type)).forEach(this::message);
    }

    private void nestedUntilImplicit(Deque<Descriptor> nested, Set<Descriptor> implicit) {
        while (!nested.isEmpty()) {
            Descriptor next = nested.removeFirst();
            if (implicit.contains(next)) {
                return;
            }
            message(next);
        }
    }

    private void oneof(OneofDescriptor oneof, Deque<Descriptor> nested, Set<Descriptor> implicit) {
        List<FieldDescriptor> fields = new ArrayList<>(oneof.getFields());
        if (fields.stream().anyMatch(this::declaresType)) {
            while (!declaresType(fields.getFirst())
                    && !nested.isEmpty()
                    && !implicit.contains(nested.getFirst())) {
                message(nested.removeFirst());
            }
        } else if (sorted) {
            fields.sort(Comparator.comparingInt(FieldDescriptor::getNumber));
        }
        open("oneof " + oneof.getName(), oneof.toProto().getOptions());
        fields.forEach(field -> field(field, oneof.getContainingType()));
        close();
    }

    private boolean declaresType(FieldDescriptor field) {
        return FileRules.isGroup(field) || isMap(field);
    }

    /** Java clients write a map as a repeated field of an explicit entry type, of any name. */
    private boolean isMap(FieldDescriptor field) {
        return field.isMapField()
                && !keptEntries.contains(field.getMessageType())
                && !field.isExtension()
                && field.getContainingType().equals(field.getMessageType().getContainingType())
                && field.getMessageType().getName().equals(Literals.mapEntryName(field.getName()));
    }

    private void field(FieldDescriptor field, GenericDescriptor scope) {
        List<String> settings = new ArrayList<>();
        if (field.hasDefaultValue()) {
            settings.add("default = " + defaultValue(field));
        }
        if (!field.getJsonName().equals(Literals.camelCase(field.getName()))) {
            settings.add("json_name = " + Literals.quoted(field.getJsonName()));
        }
        settings.addAll(options.print(field.toProto().getOptions()));
        if (FileRules.isGroup(field)) {
            group(field, settings);
            return;
        }
        String type = isMap(field) ? mapType(field, scope) : label(field) + type(field, scope);
        line(type + " " + field.getName() + " = " + field.getNumber() + bracketed(settings) + ";");
    }

    private void group(FieldDescriptor field, List<String> settings) {
        Descriptor group = field.getMessageType();
        String header = label(field) + "group " + group.getName() + " = " + field.getNumber();
        boolean plain =
                group.getNestedTypes().isEmpty()
                        && group.getEnumTypes().isEmpty()
                        && group.getExtensions().isEmpty()
                        && group.getOneofs().isEmpty();
        if (plain && purpose == Purpose.IDENTITY) {
            open(header);
            group.getFields().forEach(member -> field(member, group));
            close();
        } else {
            body(header + bracketed(settings), group, false);
        }
    }

    private String label(FieldDescriptor field) {
        if (editions) {
            return field.isRepeated() ? "repeated " : "";
        }
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? "repeated " : "required ";
        }
        boolean optional =
                proto3 ? field.toProto().getProto3Optional() : field.getContainingOneof() == null;
        return optional ? "optional " : "";
    }

    private String mapType(FieldDescriptor field, GenericDescriptor scope) {
        List<FieldDescriptor> entry = field.getMessageType().getFields();
        return "map<" + type(entry.get(0), scope) + ", " + type(entry.get(1), scope) + ">";
    }

    private String type(FieldDescriptor field, GenericDescriptor scope) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> name(field.getMessageType(), scope);
            case ENUM -> name(field.getEnumType(), scope);
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    /** A relative name where no other declaration can hide the type, otherwise the full name. */
    private String name(GenericDescriptor type, GenericDescriptor scope) {
        String fullName = type.getFullName();
        boolean inner =
                scope instanceof Descriptor && fullName.startsWith(scope.getFullName() + ".");
        if (!inner && !type.getFile().getPackage().equals(file.getPackage())) {
            return "." + fullName;
        }
        String prefix = inner ? scope.getFullName() : file.getPackage();
        String relative = prefix.isEmpty() ? fullName : fullName.substring(prefix.length() + 1);
        String first = relative.split("\\.", 2)[0];
        boolean hidden =
                KEYWORDS.contains(first)
                        || SourceParser.isScalar(first)
                        || (!inner && innerNames.contains(first));
        return hidden ? "." + fullName : relative;
    }

    private static String defaultValue(FieldDescriptor field) {
        Object value = field.getDefaultValue();
        return switch (field.getType()) {
            case STRING -> Literals.quoted((String) value);
            case BYTES -> Literals.quoted((ByteString) value);
            case ENUM -> ((EnumValueDescriptor) value).getName();
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            default -> Numbers.source(value.toString());
        };
    }

    private void enumeration(EnumDescriptor type) {
        EnumDescriptorProto proto = type.toProto();
        open(visibility(proto.getVisibility()) + "enum " + type.getName(), proto.getOptions());
        for (var range : proto.getReservedRangeList()) {
            line("reserved " + range(range.getStart(), range.getEnd(), Integer.MAX_VALUE));
        }
        proto.getReservedNameList().forEach(this::reservedName);
        for (var value : proto.getValueList()) {
            String settings = bracketed(options.print(value.getOptions()));
            line(value.getName() + " = " + value.getNumber() + settings + ";");
        }
        close();
    }

    private void extensions(List<FieldDescriptor> fields, GenericDescriptor scope) {
        int printed = printedExtensions.getOrDefault(scope, 0);
        printedExtensions.put(scope, Math.max(printed, fields.size()));
        for (int i = printed; i < fields.size(); ) {
            Descriptor extended = fields.get(i).getContainingType();
            open("extend ." + extended.getFullName());
            while (i < fields.size() && fields.get(i).getContainingType().equals(extended)) {
                field(fields.get(i++), scope);
            }
            close();
        }
    }

    private void service(ServiceDescriptor service) {
        open("service " + service.getName(), service.toProto().getOptions());
        for (MethodDescriptor method : service.getMethods()) {
            String signature =
                    "rpc %s(%s%s) returns (%s%s)"
                            .formatted(
                                    method.getName(),
                                    method.isClientStreaming() ? "stream " : "",
                                    name(method.getInputType(), file),
                                    method.isServerStreaming() ? "stream " : "",
                                    name(method.getOutputType(), file));
            List<String> settings = statements(method.toProto().getOptions());
            if (settings.isEmpty()) {
                line(signature + ";");
            } else {
                open(signature);
                settings.forEach(this::line);
                close();
            }
        }
        close();
    }

    private static String bracketed(List<String> settings) {
        return settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]";
    }

    private List<String> statements(Message encoded) {
        return options.print(encoded).stream().map(option -> "option " + option + ";").toList();
    }

    private void paragraph(List<String> lines) {
        out.append(lines.isEmpty() ? "" : "\n");
        lines.forEach(this::line);
    }

    private void open(String header, Message encodedOptions) {
        open(header);
        statements(encodedOptions).forEach(this::line);
    }

    private void open(String header) {
        out.append(depth == 0 ? "\n" : "");
        line(header + " {");
        depth++;
    }

    private void close() {
        depth--;
        line("}");
    }

    private void line(String text) {
        out.append("  ".repeat(depth)).append(text).append('\n');
        if (out.length() > Limits.SCHEMA_BYTES) {
            throw tooLong();
        }
    }
}

package io.mlog.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.mlog.formats.Import;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.protobuf.SourcePrinter.Purpose;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns one schema and the files that it imports into linked descriptors. Used once. */
final class Linker {
    /** Clients replace the name when they load the file as an import. */
    private static final String ROOT_NAME = "default";

    private final Map<String, String> registered = new HashMap<>();
    private final Map<String, FileDescriptor> linked = new LinkedHashMap<>();
    private final Set<String> started = new HashSet<>();
    private final SchemaBudget budget = new SchemaBudget();
    private final MessageTypes standardOptions = new MessageTypes(List.of());
    private boolean failedImportIsNamed;

    /** A schema's own file, all files including that one, and the options that are only text. */
    record Linked(
            FileDescriptor file,
            List<FileDescriptor> files,
            OptionEncoder options,
            Set<String> explicitEntries,
            long heapBytes) {
        String print(Purpose purpose, boolean sorted) {
            boolean editions = Editions.usedBy(file.toProto());
            OptionPrinter printer =
                    new OptionPrinter(
                            new MessageTypes(files),
                            options::undeclaredIn,
                            editions,
                            editions && purpose == Purpose.IDENTITY);
            return SourcePrinter.print(this, printer, purpose, sorted);
        }
    }

    private Linker(List<Import> imports) {
        imports.forEach(file -> registered.put(file.name(), file.text()));
    }

    static Linked link(String text, List<Import> imports) {
        return new Linker(imports).root(text);
    }

    private Linked root(String text) {
        budget.text(text);
        OptionEncoder options = new OptionEncoder(standardOptions, new SchemaBudget());
        if (SerializedFile.matches(text)) {
            return result(file(ROOT_NAME, SerializedFile.decode(text, budget)), options, Set.of());
        }
        String prepared = SourceScanner.prepare(text, budget);
        SourceParser.Source source = SourceParser.parse(prepared, options, "");
        FileDescriptor file = file(ROOT_NAME, source.file());
        if (!options.foundUndeclared()) {
            return result(file, options, source.explicitEntries());
        }
        // Custom options are extensions, which are known only after linking.
        options = new OptionEncoder(new MessageTypes(filesWith(file)), budget);
        FileDescriptorProto complete =
                SourceParser.parse(prepared, options, file.getPackage()).file();
        return result(
                build(ROOT_NAME, complete, file.getDependencies()),
                options,
                source.explicitEntries());
    }

    private Linked result(FileDescriptor file, OptionEncoder options, Set<String> explicitEntries) {
        return new Linked(file, filesWith(file), options, explicitEntries, budget.heapBytes());
    }

    private List<FileDescriptor> filesWith(FileDescriptor root) {
        List<FileDescriptor> files = new ArrayList<>(linked.values());
        files.add(root);
        return files;
    }

    private FileDescriptor file(String name, FileDescriptorProto proto) {
        FileRules.checkHeader(proto);
        List<FileDescriptor> imports =
                proto.getDependencyList().stream().map(this::imported).toList();
        // Generated code lacks the files of "import option", so clients do not register them.
        proto.getOptionDependencyList().stream()
                .filter(each -> registered.containsKey(each) || WellKnownFiles.has(each))
                .forEach(this::imported);
        count(proto);
        FileDescriptor file = build(name, proto, imports);
        FileRules.check(file);
        return file;
    }

    private FileDescriptor imported(String name) {
        FileDescriptor file = linked.get(name);
        if (file == null) {
            file = registered.containsKey(name) ? null : WellKnownFiles.compiled(name);
            file = file != null ? file : parseImport(name);
            linked.put(name, file);
        }
        return file;
    }

    private FileDescriptor parseImport(String name) {
        String shown = Literals.shortened(Literals.quoted(name));
        String text =
                registered.containsKey(name) ? registered.get(name) : WellKnownFiles.source(name);
        if (text == null) {
            throw new InvalidSchemaException(
                    "the import %s is unknown; register that file, and add a reference with this name"
                            .formatted(shown));
        }
        if (!started.add(name)) {
            throw new InvalidSchemaException("the file " + shown + " imports itself");
        }
        try {
            budget.text(text);
            return file(
                    name,
                    SerializedFile.matches(text)
                            ? SerializedFile.decode(text, budget)
                            : convert(text));
        } catch (InvalidSchemaException e) {
            if (failedImportIsNamed) {
                throw e;
            }
            failedImportIsNamed = true;
            throw new InvalidSchemaException("in the import " + shown + ": " + e.getMessage());
        }
    }

    /** The custom options of an import have no effect, so they are not encoded. */
    private FileDescriptorProto convert(String text) {
        OptionEncoder options = new OptionEncoder(standardOptions, budget);
        return SourceParser.parse(SourceScanner.prepare(text, budget), options, "").file();
    }

    private static FileDescriptor build(
            String name, FileDescriptorProto proto, List<FileDescriptor> imports) {
        try {
            return FileDescriptor.buildFrom(
                    proto.toBuilder().setName(name).buildPartial(),
                    imports.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException | RuntimeException e) {
            // The library meets some malformed descriptors with unchecked exceptions.
            throw new InvalidSchemaException(Literals.shortened(String.valueOf(e.getMessage())));
        }
    }

    private void count(FileDescriptorProto file) {
        String scope = file.getPackage();
        // The library declares each level of each imported package again in every file.
        linked.values().forEach(other -> budget.packageLevels(other.getPackage()));
        file.getMessageTypeList().forEach(message -> count(message, scope));
        file.getEnumTypeList().forEach(type -> count(type, scope));
        file.getExtensionList().forEach(field -> count(field, scope));
        for (var service : file.getServiceList()) {
            String name = budget.declare(scope, service.getName());
            for (var method : service.getMethodList()) {
                budget.declare(name, method.getName());
                countReference(name, method.getInputType());
                countReference(name, method.getOutputType());
            }
        }
    }

    private void count(DescriptorProto message, String outer) {
        String scope = budget.declare(outer, message.getName());
        message.getFieldList().forEach(field -> count(field, scope));
        message.getExtensionList().forEach(field -> count(field, scope));
        message.getOneofDeclList().forEach(oneof -> budget.declare(scope, oneof.getName()));
        message.getEnumTypeList().forEach(type -> count(type, scope));
        message.getNestedTypeList().forEach(nested -> count(nested, scope));
    }

    private void count(EnumDescriptorProto type, String outer) {
        String scope = budget.declare(outer, type.getName());
        type.getValueList().forEach(value -> budget.declare(scope, value.getName()));
    }

    private void count(FieldDescriptorProto field, String scope) {
        budget.declare(scope, field.getName());
        countReference(scope, field.getTypeName());
        countReference(scope, field.getExtendee());
    }

    /** Full names count like relative ones, so that all spellings of a schema have one limit. */
    private void countReference(String scope, String type) {
        if (!type.isEmpty()) {
            budget.lookUp(scope, "", linked.size() + 1);
        }
    }
}

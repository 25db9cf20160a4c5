package io.mlog.cli.schema;

import io.mlog.cli.terminal.Terminal;
import io.mlog.cli.terminal.TextFile;
import io.mlog.console.registry.Schema;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** A subject and the schema that is proposed for it: its file, type and references. */
final class SchemaOptions {
    private static final String STDIN = "-";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "SUBJECT", description = SchemaCommand.SUBJECT)
    private String subject = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "File with the schema (default: standard input).")
    private Optional<String> file = Optional.empty();

    @Option(
            names = "--type",
            paramLabel = "avro|protobuf|json",
            description =
                    "Type of the schema. Default: avro for a file named *.avsc, protobuf for"
                            + " *.proto, and json (JSON Schema) for *.json.")
    private Optional<Type> type = Optional.empty();

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT:VERSION",
            converter = ReferenceWord.class,
            description =
                    "Registered schema that this schema uses. NAME is the full name of an Avro"
                            + " type, the path of a Protobuf import, or the URL of a JSON Schema"
                            + " reference. Can be repeated.")
    private List<Schema.Reference> references = new ArrayList<>();

    /** The formats, as the REST API names them. */
    enum Type {
        AVRO,
        PROTOBUF,
        JSON
    }

    String subject() {
        return subject;
    }

    /** Reads the file or standard input. */
    Schema read() throws IOException {
        if (file.isEmpty() && extensionType(subject).isPresent() && type.isEmpty()) {
            throw wrong(
                    "the subject is missing: give it before the file, as in '%s orders-value %s'"
                            .formatted(command.qualifiedName(), subject));
        }
        if (file.isEmpty() && Terminal.is(Terminal.Stream.IN)) {
            throw wrong("the schema is missing: give a file after the subject, or - to type it");
        }
        String path = file.orElse(STDIN);
        String name = path.equals(STDIN) ? "standard input" : path;
        Type chosen =
                type.or(() -> extensionType(path))
                        .orElseThrow(() ->
                                wrong(
                                        "the schema type of %s is unknown: add --type avro, protobuf or json"
                                                .formatted(name)));
        return new Schema(
                chosen.name(),
                references,
                path.equals(STDIN)
                        ? TextFile.SCHEMA.read(System.in, name)
                        : TextFile.SCHEMA.read(Path.of(path)));
    }

    /** Adds a hint to the rejection of a file named *.json that looks like an Avro record. */
    MlogException explained(MlogException error, Schema schema) {
        boolean guessed =
                type.isEmpty()
                        && schema.schemaType().equals(Type.JSON.name())
                        && schema.schema().contains("\"fields\"");
        return guessed && error.code() == ErrorCode.INVALID_REQUEST
                ? new MlogException(
                        error.code(),
                        error.reason()
                                + " (the file was read as JSON Schema; for Avro, add --type avro)")
                : error;
    }

    private static Optional<Type> extensionType(String path) {
        return Schema.typeOfFile(path).map(Type::valueOf);
    }

    private ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** Reads one reference. */
    static final class ReferenceWord implements ITypeConverter<Schema.Reference> {
        @Override
        public Schema.Reference convert(String text) {
            try {
                return Schema.Reference.parse(text);
            } catch (IllegalArgumentException malformed) {
                throw new TypeConversionException(malformed.getMessage());
            }
        }
    }
}

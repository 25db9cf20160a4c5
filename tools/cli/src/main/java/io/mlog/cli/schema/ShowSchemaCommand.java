package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.console.registry.SubjectVersion;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Prints one schema. */
@Command(
        name = "show",
        description = {
            "Print a schema.",
            "The schema goes to standard output, so that you can save it in a file. Its version,"
                    + " ID, type and references go to standard error."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog schema show orders-value",
            "  mlog schema show orders-value --version 2 > order.avsc",
            "  mlog schema show --id 7 --output json"
        })
final class ShowSchemaCommand extends AdminCommand {
    @Mixin HelpOption help = new HelpOption();

    @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = SchemaCommand.SUBJECT)
    private Optional<String> subject = Optional.empty();

    @Option(
            names = "--version",
            paramLabel = "N|latest",
            converter = NumberOrLatestWord.class,
            description = "Version of the subject (default: latest).")
    private Optional<NumberOrLatest> version = Optional.empty();

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Print the schema with this ID, instead of a subject's version.")
    private Optional<Integer> id = Optional.empty();

    @Override
    protected int run() {
        if (id.isPresent() && (subject.isPresent() || version.isPresent())) {
            throw wrong("--id cannot be combined with a subject or --version");
        }
        if (id.isEmpty() && subject.isEmpty()) {
            throw wrong("the subject is missing: give it as an argument, or use --id");
        }
        Registry registry = new Registry(admin().schemas());
        subject.ifPresent(name -> showVersion(registry, name));
        id.ifPresent(number -> showId(registry, number));
        return 0;
    }

    private void showVersion(Registry registry, String name) {
        SubjectVersion shown = registry.version(name, version.orElse(NumberOrLatest.LATEST));
        List<Integer> versions = registry.versions(name);
        Schema schema = shown.schema();
        describe(
                "%s version %d (versions: %s)".formatted(name, shown.version(), joined(versions)),
                shown.id(),
                schema);
        output.tell(
                indentedWithSpaces(schema),
                "subject",
                name,
                "version",
                shown.version(),
                "versions",
                versions,
                "id",
                shown.id(),
                "schemaType",
                schema.schemaType(),
                "references",
                schema.references(),
                "schema",
                schema.schema());
    }

    private void showId(Registry registry, int number) {
        Schema schema = registry.schema(number);
        List<Registry.Use> uses = registry.uses(number);
        List<String> names =
                uses.stream().map(use -> use.subject() + " version " + use.version()).toList();
        describe(names.isEmpty() ? "no current version" : joined(names), number, schema);
        output.tell(
                indentedWithSpaces(schema),
                "id",
                number,
                "usedBy",
                uses,
                "schemaType",
                schema.schemaType(),
                "references",
                schema.references(),
                "schema",
                schema.schema());
    }

    private void describe(String versions, int number, Schema schema) {
        if (!output.isJson()) {
            PrintWriter err = spec.commandLine().getErr();
            err.println(
                    Printable.of("%s, ID %d, %s".formatted(versions, number, schema.schemaType())));
            schema.references().forEach(each -> err.println(Printable.of("reference " + each)));
            err.flush();
        }
    }

    /** A tab would be printed as an escape, which is not valid between the tokens of a schema. */
    private static String indentedWithSpaces(Schema schema) {
        return schema.schema().replace("\t", "  ");
    }

    private static String joined(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}

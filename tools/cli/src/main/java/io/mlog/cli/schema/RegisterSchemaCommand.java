package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.console.registry.SubjectVersion;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Registers a schema as the next version of a subject. */
@Command(
        name = "register",
        description = {
            "Register a schema as a new version of a subject.",
            "The schema must satisfy the subject's compatibility level. If the subject already"
                    + " has this schema, no version is added."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog schema register orders-value order.avsc",
            "  mlog schema register orders-value order.proto --reference address.proto=address:1",
            "  echo '\"string\"' | mlog schema register orders-key --type avro"
        })
final class RegisterSchemaCommand extends AdminCommand {
    @Mixin private SchemaOptions proposed = new SchemaOptions();

    @Option(
            names = "--normalize",
            description =
                    "Normalize the schema first, so that the order of its properties does not"
                            + " affect its ID.")
    private boolean normalize;

    @Override
    protected int run() throws IOException {
        Schema schema = proposed.read();
        try {
            register(new Registry(admin().schemas()), proposed.subject(), schema);
        } catch (MlogException e) {
            throw proposed.explained(e, schema);
        }
        return 0;
    }

    private void register(Registry registry, String subject, Schema schema) {
        Optional<SubjectVersion> existing = registry.find(subject, schema, normalize);
        int id =
                existing.map(SubjectVersion::id)
                        .orElseGet(() -> registry.register(subject, schema, normalize));
        // Empty if the version has been deleted in the meantime.
        Optional<Integer> version =
                existing.or(() -> registry.find(subject, schema, normalize))
                        .map(SubjectVersion::version);
        String name =
                Printable.of(subject) + version.map(number -> " version " + number).orElse("");
        output.tell(
                (existing.isPresent() ? "already registered as " : "registered ")
                        + name
                        + ", ID "
                        + id,
                "subject",
                subject,
                "version",
                version,
                "id",
                id,
                "created",
                existing.isEmpty());
    }
}

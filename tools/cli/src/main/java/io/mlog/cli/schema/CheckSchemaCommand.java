package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks a schema against the versions of a subject. */
@Command(
        name = "check",
        description = {
            "Check whether a schema is compatible with a subject, without registering it.",
            "The exit code is 1 if the schema is invalid or incompatible. Each incompatibility is"
                    + " explained with the field, the version, who would fail and the fix."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog schema check orders-value order.avsc",
            "  mlog schema check orders-value order.avsc --version 1 --output json"
        })
final class CheckSchemaCommand extends AdminCommand {
    @Mixin HelpOption help = new HelpOption();
    @Mixin private SchemaOptions proposed = new SchemaOptions();

    @Option(
            names = "--version",
            paramLabel = "N|latest",
            converter = NumberOrLatestWord.class,
            description =
                    "Compare only with this version. Default: the versions that a registration"
                            + " would be compared with.")
    private Optional<NumberOrLatest> version = Optional.empty();

    @Override
    protected int run() throws IOException {
        Schema schema = proposed.read();
        try {
            return check(new Registry(admin().schemas()), proposed.subject(), schema) ? 0 : 1;
        } catch (MlogException e) {
            throw proposed.explained(e, schema);
        }
    }

    private boolean check(Registry registry, String subject, Schema schema) {
        List<String> reasons = registry.incompatibilities(subject, version, schema);
        String level = registry.level(Optional.of(subject)).name();
        List<String> lines = new ArrayList<>();
        if (reasons.isEmpty() && registry.latest(subject).isEmpty()) {
            lines.add(
                    "valid, but subject '%s' has no versions to compare with%s"
                            .formatted(subject, registry.suggestion(subject)));
        } else {
            lines.add(
                    "%s with %s%s (%s)"
                            .formatted(
                                    reasons.isEmpty() ? "compatible" : "not compatible",
                                    subject,
                                    version.map(one -> " version " + one).orElse(""),
                                    level));
        }
        reasons.forEach(reason -> lines.add("  " + reason));
        output.tell(
                lines.stream().map(Printable::of).collect(Collectors.joining("\n")),
                "subject",
                subject,
                "compatibility",
                level,
                "compatible",
                reasons.isEmpty(),
                "messages",
                reasons);
        return reasons.isEmpty();
    }
}

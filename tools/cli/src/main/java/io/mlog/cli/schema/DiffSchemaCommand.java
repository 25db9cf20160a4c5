package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.LineDiff;
import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.SubjectVersion;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Compares two versions of a subject. */
@Command(
        name = "diff",
        description = {
            "Show the differences between two versions of a subject.",
            "The indented schemas and their references are compared line by line, and the result"
                    + " is a unified diff."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  # Show what the latest version changed:",
            "  mlog schema diff orders-value",
            "  mlog schema diff orders-value 1 3"
        })
final class DiffSchemaCommand extends AdminCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = SchemaCommand.SUBJECT)
    private String subject = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FROM",
            converter = NumberOrLatestWord.class,
            description = "First version (default: the version before the latest).")
    private Optional<NumberOrLatest> from = Optional.empty();

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TO",
            converter = NumberOrLatestWord.class,
            description = "Second version (default: latest).")
    private NumberOrLatest to = NumberOrLatest.LATEST;

    @Override
    protected int run() {
        Registry registry = new Registry(admin().schemas());
        SubjectVersion second = registry.version(subject, to);
        print(registry.version(subject, from.orElseGet(() -> before(registry, second))), second);
        return 0;
    }

    private NumberOrLatest before(Registry registry, SubjectVersion later) {
        return registry.versions(subject).stream()
                .filter(version -> version < later.version())
                .max(Integer::compare)
                .map(NumberOrLatest::of)
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.RESOURCE_NOT_FOUND,
                                "subject '%s' has only version %d, so there is nothing to compare"
                                        .formatted(subject, later.version())));
    }

    private void print(SubjectVersion first, SubjectVersion second) {
        List<LineDiff.Hunk> hunks = second.schema().changesSince(first.schema());
        List<String> lines = new ArrayList<>(List.of("--- " + name(first), "+++ " + name(second)));
        for (LineDiff.Hunk hunk : hunks) {
            lines.add(hunk.header());
            lines.addAll(hunk.lines());
        }
        if (hunks.isEmpty()) {
            lines.add("no differences");
        }
        output.tell(
                String.join("\n", lines),
                "subject",
                subject,
                "from",
                first.version(),
                "to",
                second.version(),
                "hunks",
                hunks);
    }

    private static String name(SubjectVersion of) {
        return "%s version %d, ID %d, %s"
                .formatted(
                        Printable.of(of.subject()),
                        of.version(),
                        of.id(),
                        of.schema().schemaType());
    }
}

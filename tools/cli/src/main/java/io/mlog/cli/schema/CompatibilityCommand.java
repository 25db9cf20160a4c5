package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.Registry;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Shows or changes a compatibility level. */
@Command(
        name = "compatibility",
        description = {
            "Show or set the compatibility level of a subject, or the global level.",
            "A subject without its own level uses the level of its context, or else the global level. A change applies to later registrations only."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog schema compatibility orders-value",
            "  mlog schema compatibility orders-value --set full_transitive",
            "  # Set the global level:",
            "  mlog schema compatibility --set forward"
        })
final class CompatibilityCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "SUBJECT",
            description = "Name of the subject (default: the global level).")
    private Optional<String> subject = Optional.empty();

    @Option(
            names = "--set",
            paramLabel = "LEVEL",
            description =
                    "New level: none, backward, forward or full, or one of the last three followed"
                            + " by _transitive.")
    private Optional<Level> set = Optional.empty();

    @Option(
            names = "--reset",
            description =
                    "Remove the subject's own configuration, or restore the global default"
                            + " (backward).")
    private boolean reset;

    /** The levels, as the REST API names them. */
    enum Level {
        NONE,
        BACKWARD,
        BACKWARD_TRANSITIVE,
        FORWARD,
        FORWARD_TRANSITIVE,
        FULL,
        FULL_TRANSITIVE
    }

    @Override
    protected int run() {
        if (set.isPresent() && reset) {
            throw new ParameterException(
                    spec.commandLine(), "--set and --reset cannot be combined");
        }
        Registry registry = new Registry(admin().schemas());
        set.ifPresent(level -> registry.setLevel(subject, level.name()));
        if (reset) {
            registry.resetLevel(subject);
        }
        Registry.Level level = registry.level(subject);
        String source =
                switch (level.source()) {
                    case "subject" -> "set for " + Printable.of(subject.orElseThrow());
                    case "context" -> "set for the context";
                    default -> "the global level";
                };
        output.tell(
                level.name() + " (" + source + ")",
                "subject",
                subject,
                "compatibility",
                level.name(),
                "source",
                level.source());
        subject.ifPresent(name -> warnIfUnknown(registry, name));
        return 0;
    }

    /** A level may be set before the first version, so a mistyped name is not an error. */
    private void warnIfUnknown(Registry registry, String name) {
        boolean isContext = name.matches(":\\.[^:]*:?");
        if (!isContext && !registry.subjects().contains(name)) {
            PrintWriter err = spec.commandLine().getErr();
            err.println(
                    Printable.of(
                            "note: subject '%s' has no versions%s"
                                    .formatted(name, registry.suggestion(name))));
            err.flush();
        }
    }
}

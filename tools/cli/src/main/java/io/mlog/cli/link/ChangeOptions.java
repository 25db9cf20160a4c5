package io.mlog.cli.link;

import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.ShownObjects;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the commands that change a link's definition have in common. */
final class ChangeOptions {

    @Parameters(paramLabel = "LINK", description = "Name of the link.")
    String name = "";

    @Option(names = "--dry-run", description = "Check and show the changes, but change nothing.")
    boolean dryRun;

    /** Prints the changes of a request that needs no confirmation. */
    int show(OutputOption output, List<String> changes, String state) {
        String result =
                dryRun || changes.isEmpty()
                        ? "nothing was changed"
                        : "link %s is %s".formatted(name, state);
        output.tell(
                LinkText.lines(Stream.concat(changes.stream(), Stream.of(result)).toList()),
                "link",
                name,
                "changes",
                changes,
                "changed",
                !dryRun && !changes.isEmpty());
        return 0;
    }

    /**
     * Shows the changes of a dry run, asks for confirmation, and then sends the real request.
     *
     * @param request takes whether it is a dry run
     */
    int confirmAndRun(
            OutputOption output,
            ShownObjects shown,
            BooleanSupplier confirmed,
            Function<Boolean, List<String>> request,
            String nothing,
            String done) {
        List<String> changes = request.apply(true);
        output.tell(
                changes.isEmpty() ? nothing : LinkText.lines(changes),
                "link",
                name,
                "changes",
                changes);
        if (dryRun || changes.isEmpty()) {
            return 0;
        }
        shown.object("the list of changes", () -> request.apply(true));
        if (!confirmed.getAsBoolean()) {
            return 1;
        }
        boolean changed = !request.apply(false).isEmpty();
        output.tell(changed ? done : nothing, "link", name, "changed", changed);
        return 0;
    }
}

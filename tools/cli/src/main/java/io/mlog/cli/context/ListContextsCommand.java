package io.mlog.cli.context;

import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Table;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists the contexts, including those that cannot be used. */
@Command(
        name = "list",
        description = {"List the contexts, and mark the one that commands use."},
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog context list"})
final class ListContextsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() throws IOException {
        print(spec, output);
        return 0;
    }

    static void print(CommandSpec command, OutputOption output) throws IOException {
        Contexts contexts = new Contexts(System.getenv());
        Optional<String> current = contexts.current();
        Set<String> names = new TreeSet<>(contexts.names());
        current.ifPresent(names::add);
        Table table = new Table("CURRENT", "NAME", "ADDRESSES");
        for (String name : names) {
            Optional<String> addresses = Optional.empty();
            Optional<String> error = Optional.empty();
            try {
                addresses = contexts.read(name).addresses();
            } catch (IllegalArgumentException e) {
                error = Optional.of(Failure.describe(e));
            }
            boolean isCurrent = current.equals(Optional.of(name));
            if (output.isJson()) {
                output.tell(
                        "", "context", name, "current", isCurrent, "addrs", addresses, "error",
                        error);
            } else {
                table.row(isCurrent ? "*" : "", name, addresses.orElseGet(error::orElseThrow));
            }
        }
        if (!output.isJson()) {
            output.tell(
                    names.isEmpty()
                            ? "no contexts: add one with 'mlog context add NAME -b HOST:PORT'"
                            : table.text());
        }
        if (contexts.hasSelection()) {
            ContextCommand.warnIfOverridden(contexts, command);
        }
    }
}

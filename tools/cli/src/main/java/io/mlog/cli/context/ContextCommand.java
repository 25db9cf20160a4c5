package io.mlog.cli.context;

import io.mlog.cli.terminal.CommandTree;
import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.OutputOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The commands for named clusters. Without a subcommand, it lists them. */
@Command(
        name = "context",
        description = "Name clusters, and select the one that commands use.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog context")
public final class ContextCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private OutputOption output = new OutputOption();

    private ContextCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                ContextCommand.class,
                CommandTree.of(ListContextsCommand.class),
                CommandTree.of(AddContextCommand.class),
                CommandTree.of(UseContextCommand.class),
                CommandTree.of(DeleteContextCommand.class));
    }

    @Override
    public Integer call() throws IOException {
        ListContextsCommand.print(spec, output);
        return 0;
    }

    static void warnIfOverridden(Contexts contexts, CommandSpec command) {
        contexts.overridingVariable()
                .ifPresent(variable ->
                        command.commandLine()
                                .getErr()
                                .println(
                                        "mlog: warning: %1$s overrides the selected context in this shell: run 'unset %1$s'"
                                                .formatted(variable)));
    }
}

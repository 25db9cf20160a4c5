package io.mlog.cli.context;

import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.OutputOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Selects a context. */
@Command(
        name = "use",
        description = {
            "Select the context that commands use.",
            "The selection applies to all your shells and scripts. For one shell, set MLOG_CONTEXT instead."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog context use staging", "  mlog context use none"})
final class UseContextCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "CONTEXT", description = "Name of the context, or none.")
    private String name = "";

    @Override
    public Integer call() throws IOException {
        Contexts contexts = new Contexts(System.getenv());
        contexts.select(name);
        output.tell(
                name.equals(Contexts.NONE) ? "no context is selected" : "selected context " + name,
                "context",
                contexts.selected());
        ContextCommand.warnIfOverridden(contexts, spec);
        return 0;
    }
}

package io.mlog.cli.context;

import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.OutputOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a context. */
@Command(
        name = "delete",
        description = {
            "Delete a context.",
            "The cluster and the files that the context names are not changed."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog context delete staging"})
final class DeleteContextCommand implements Callable<Integer> {
    @Mixin private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "CONTEXT", description = "Name of the context.")
    private String name = "";

    @Override
    public Integer call() throws IOException {
        new Contexts(System.getenv()).delete(name);
        output.tell("deleted context " + name, "context", name, "deleted", true);
        return 0;
    }
}

package io.mlog.cli.terminal;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the version, as {@code --version} does. */
@Command(
        name = "version",
        description = "Print the versions of mlog and Java.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExample:%n",
        footer = "  mlog version")
public final class VersionCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        spec.commandLine().getOut().println(Version.line());
        spec.commandLine().getOut().flush();
        return 0;
    }
}

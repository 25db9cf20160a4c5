package io.mlog.cli.terminal;

import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Ends a command whose list may be incomplete. */
public final class Gaps {
    private Gaps() {}

    /** Prints the reasons why the list may be incomplete, and returns the exit code. */
    public static int report(CommandSpec command, List<String> gaps) {
        PrintWriter err = command.commandLine().getErr();
        gaps.forEach(gap -> err.println(command.qualifiedName() + ": " + Printable.of(gap)));
        err.flush();
        return gaps.isEmpty() ? 0 : 1;
    }
}

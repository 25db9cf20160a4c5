package io.mlog.cli;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;

/** Runs a command in the test's JVM. */
public final class InProcess {
    private InProcess() {}

    /** Returns the exit code. Like a process, builds only the command that is called. */
    public static int run(Writer out, Writer err, String... words) {
        return Mlog.commandLine(List.of(words))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words);
    }
}

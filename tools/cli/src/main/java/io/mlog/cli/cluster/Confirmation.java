package io.mlog.cli.cluster;

import io.mlog.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/** Asks the operator at the terminal whether to continue. */
public final class Confirmation {
    private Confirmation() {}

    /** Whether the operator agrees. Otherwise {@code say} receives the reason to print. */
    public static boolean ask(PrintWriter prompt, Consumer<String> say) throws IOException {
        if (!Terminal.is(Terminal.Stream.IN)) {
            say.accept("nothing was changed: add --yes to confirm");
            return false;
        }
        prompt.print("Continue? [y/N] ");
        prompt.flush();
        String line =
                new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()))
                        .readLine();
        boolean agreed =
                line != null && Set.of("y", "yes").contains(line.strip().toLowerCase(Locale.ROOT));
        if (!agreed) {
            say.accept("nothing was changed");
        }
        return agreed;
    }
}

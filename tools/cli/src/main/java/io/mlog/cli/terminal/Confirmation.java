package io.mlog.cli.terminal;

import io.mlog.client.AdminClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The option {@code --yes}, and the question before a destructive change, which names the cluster.
 */
public final class Confirmation {
    private static final long ANSWER_TIMEOUT_MS =
            Long.getLong("mlog.confirmation.timeout.ms", 60_000);

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    private final ShownObjects shown = new ShownObjects();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** Receives the objects that must not change while the question is open. */
    public ShownObjects about() {
        return shown;
    }

    /**
     * Whether to make the change that the caller has printed. Without a terminal, that requires
     * {@code --yes}.
     */
    public boolean ask(BrokerOptions connect, AdminClient admin) {
        return yes || ask(cluster(connect, admin));
    }

    /** The same for a command that has no connection to the cluster. */
    public boolean ask(String cluster) {
        return yes || prompt(cluster, Confirmation::readLine);
    }

    private boolean prompt(String cluster, Supplier<String> answer) {
        boolean hasTerminal = Terminal.is(Terminal.Stream.IN);
        if (hasTerminal) {
            shown.remember();
        }
        say("Cluster: " + cluster);
        if (!hasTerminal) {
            say("mlog: nothing was changed: add --yes to confirm");
            return false;
        }
        PrintWriter err = command.commandLine().getErr();
        err.print("Continue? [y/N] ");
        err.flush();
        boolean agreed = answer.get().strip().matches("(?i)y|yes");
        if (!agreed) {
            say("mlog: nothing was changed");
            return false;
        }
        Optional<String> changed = shown.changed();
        changed.ifPresent(what ->
                say(
                        "mlog: %s is no longer as shown, so nothing was changed: run the command again"
                                .formatted(what)));
        return changed.isEmpty();
    }

    /**
     * For the commands that scripts run without {@code --yes}. A script often inherits a terminal,
     * so this asks only if the command was typed at a shell prompt, or if a context chose the
     * cluster.
     */
    public boolean askIfInteractive(BrokerOptions connect, AdminClient admin, String consequence) {
        if (!isInteractive(connect)) {
            return true;
        }
        say(consequence);
        return prompt(cluster(connect, admin), this::readLineInTime);
    }

    /**
     * Prints the preview of a change as warnings, also in a script, and asks as {@link
     * #askIfInteractive} does. An empty preview needs no confirmation.
     */
    public boolean warnAndAsk(BrokerOptions connect, AdminClient admin, List<String> preview) {
        warn(preview);
        return preview.isEmpty()
                || !isInteractive(connect)
                || prompt(cluster(connect, admin), this::readLineInTime);
    }

    /** Prints the preview of a change as warnings. */
    public void warn(List<String> preview) {
        preview.forEach(line -> say("warning: " + line));
    }

    /** Whether {@link #askIfInteractive} asks, for a consequence that takes a request to find. */
    public boolean isInteractive(BrokerOptions connect) {
        return !yes
                && Terminal.is(Terminal.Stream.IN)
                && Terminal.is(Terminal.Stream.ERR)
                && switch (Terminal.job()) {
                    case TYPED -> true;
                    case BACKGROUND -> false;
                    case OTHER -> connect.context().isPresent();
                };
    }

    private static String cluster(BrokerOptions connect, AdminClient admin) {
        return "%s at %s%s"
                .formatted(
                        admin.describeCluster().displayName(),
                        BrokerOptions.joined(connect.connection().addresses()),
                        connect.context().map(name -> " (context " + name + ")").orElse(""));
    }

    /** An unattended script can have a terminal, and must not wait forever. */
    private String readLineInTime() {
        Optional<String> line =
                CompletableFuture.supplyAsync(() -> Optional.of(readLine()))
                        .completeOnTimeout(
                                Optional.empty(), ANSWER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .join();
        if (line.isEmpty()) {
            say("no answer: add --yes to confirm in a script");
        }
        return line.orElse("");
    }

    private static String readLine() {
        try {
            return Objects.requireNonNullElse(
                    new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()))
                            .readLine(),
                    "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void say(String line) {
        command.commandLine().getOut().flush();
        PrintWriter err = command.commandLine().getErr();
        err.println(Printable.of(line));
        err.flush();
    }
}

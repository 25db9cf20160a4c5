package io.mlog.systemtests.harness;

import io.mlog.cli.Mlog;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An administrative command of mlog that runs in the test's JVM, which saves the CPU time of a JVM
 * start.
 */
record InProcessCommand(List<String> words) {
    /** These commands print only through picocli, and handle no signals. */
    private static final Set<String> COMMANDS =
            Set.of(
                    "topic",
                    "group",
                    "queue",
                    "transaction",
                    "schema",
                    "cluster",
                    "apply",
                    "export",
                    "config",
                    "security",
                    "user",
                    "role",
                    "acl",
                    "quota",
                    "link",
                    "dump",
                    "clients",
                    "why");

    /** These words can make a command read stdin or open a broker's metadata log. */
    private static final Set<String> NEED_A_PROCESS =
            Set.of("-", "/dev/stdin", "--type", "recover");

    /** This variable has a flag with the same effect. */
    private static final String CLIENT_FILE = "MLOG_CLIENT_CONFIG";

    private static final Set<String> HARMLESS_VARIABLES =
            Set.of("MLOG_JAVA_HOME", "MLOG_REQUIRE_TOOLS", "MLOG_CONTEXT");

    /** Empty if the launch needs its own environment, standard streams or process. */
    static Optional<InProcessCommand> of(Launch launch) {
        if (!Set.of(CLIENT_FILE).containsAll(launch.environment().keySet())
                || launch.stdin().isPresent()
                || launch.stdout().isPresent()
                || wouldInheritSettings()) {
            return Optional.empty();
        }
        List<String> arguments = new ArrayList<>(launch.command());
        String program = arguments.removeFirst();
        if (program.equals(Checkout.bin("topic"))) {
            arguments.addFirst("topic");
        } else if (!program.equals(Checkout.bin("mlog"))) {
            return Optional.empty();
        }
        String clientFile = launch.environment().get(CLIENT_FILE);
        if (clientFile != null) {
            if (arguments.stream().anyMatch(word -> word.matches("security|--.*-config.*"))) {
                return Optional.empty();
            }
            arguments.add("--client-config=" + clientFile);
        }
        List<String> words = Mlog.arranged(arguments);
        return !words.isEmpty()
                        && COMMANDS.contains(words.getFirst())
                        && words.stream().noneMatch(NEED_A_PROCESS::contains)
                ? Optional.of(new InProcessCommand(words))
                : Optional.empty();
    }

    private static boolean wouldInheritSettings() {
        return System.getenv().keySet().stream()
                .anyMatch(name -> name.startsWith("MLOG_") && !HARMLESS_VARIABLES.contains(name));
    }

    Ran run(Duration limit) throws InterruptedException {
        long began = System.nanoTime();
        String line = "mlog " + String.join(" ", words);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        FutureTask<Integer> command =
                new FutureTask<>(() ->
                        Mlog.commandLine(words)
                                .setOut(new PrintWriter(out))
                                .setErr(new PrintWriter(err))
                                .execute(words.toArray(String[]::new)));
        Thread.ofPlatform().daemon().name("command").start(command);
        try {
            int exit = command.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return new Ran(
                    line,
                    exit,
                    out.toString(),
                    err.toString(),
                    Duration.ofNanos(System.nanoTime() - began));
        } catch (TimeoutException e) {
            throw new AssertionError(
                    line + " did not end within " + limit + "; its output:\n" + out + err, e);
        } catch (ExecutionException e) {
            throw new AssertionError(line + " crashed; its output:\n" + out + err, e);
        } finally {
            command.cancel(true);
        }
    }
}

package io.mlog.cli.cluster;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.client.AdminClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Waits until the cluster can tolerate the stop of a broker. */
@Command(
        name = "await-safe-to-stop",
        description = {
            "Wait until a broker is safe to stop.",
            "The exit code is 1 if its stop would still cost availability when the time is up."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog cluster await-safe-to-stop node-2 --wait 10m"})
final class AwaitSafeToStopCommand implements Callable<Integer> {
    private static final long POLL_MS = 500;

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "Node id of the broker (default: MLOG_NODE_ID).")
    private String node = Objects.requireNonNullElse(System.getenv("MLOG_NODE_ID"), "");

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "How long to wait (default: 5m).")
    private Duration wait = Duration.ofMinutes(5);

    @Override
    public Integer call() throws InterruptedException {
        if (node.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "the node id is missing: give it as an argument");
        }
        long deadline = System.nanoTime() + wait.toNanos();
        List<String> printed = List.of();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (admin.describeCluster().nodes().stream()
                    .noneMatch(each -> each.id().equals(node))) {
                throw new ParameterException(
                        spec.commandLine(),
                        "the cluster has no node '%s': run 'mlog cluster' to see the node ids"
                                .formatted(node));
            }
            do {
                List<String> reasons =
                        new Inspector(admin)
                                .againstStop()
                                .getOrDefault(node, List.of("the broker does not respond"));
                if (reasons.isEmpty()) {
                    print(spec.commandLine().getOut(), node + " is safe to stop");
                    return 0;
                }
                if (!reasons.equals(printed)) {
                    printed = reasons;
                    reasons.forEach(
                            reason -> print(spec.commandLine().getErr(), "waiting: " + reason));
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            } while (System.nanoTime() - deadline < 0);
        }
        print(spec.commandLine().getErr(), node + " is not safe to stop");
        return 1;
    }

    private static void print(PrintWriter to, String line) {
        to.println(Printable.of(line));
        to.flush();
    }
}

package io.mlog.cli.cluster;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.protocol.DescribeBalance;
import io.mlog.services.text.JsonText;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Shows the balancer's plan, starts it, and follows its progress. */
@Command(
        name = "balance",
        description = {
            "Show the plan that balances and repairs the cluster, or carry it out.",
            "The output lists each move with its reason, the bytes to copy, and anything that"
                    + " blocks a goal. Without --apply, the command changes nothing."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog cluster balance", "  mlog cluster balance --apply --wait 600"})
final class BalanceCommand extends AdminCommand {
    private static final long LOOK_MS = 1000;

    @Option(
            names = "--apply",
            description =
                    "Start the plan now, also with balance=advise or right after a broker has joined.")
    private boolean apply;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeSpan.Seconds.class,
            description =
                    "Show the progress for up to this long. Exit with 0 once the cluster is balanced, and with 1 otherwise.")
    private Optional<Integer> waitSeconds = Optional.empty();

    @Override
    protected int run() throws InterruptedException {
        if (waitSeconds.orElse(0) < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--wait is %d, but must be 0 or more seconds".formatted(waitSeconds.get()));
        }
        if (apply) {
            admin().startBalance();
        }
        DescribeBalance.Response plan = admin().describeBalance();
        print(plan, BalanceText.whole(plan));
        return waitSeconds.isPresent() ? await(plan, waitSeconds.get()) : 0;
    }

    private int await(DescribeBalance.Response first, int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        DescribeBalance.Response plan = first;
        while (continues(plan)) {
            if (System.nanoTime() - deadline > 0) {
                return fail(
                        "the cluster is not balanced after %d s; balancing continues in the background"
                                .formatted(seconds));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
            String before = BalanceText.progress(plan);
            plan = admin().describeBalance();
            if (!continues(plan)) {
                print(plan, System.lineSeparator() + BalanceText.whole(plan));
            } else if (!BalanceText.progress(plan).equals(before)) {
                print(plan, BalanceText.progress(plan));
            }
        }
        return plan.state().equals("balanced")
                ? 0
                : fail("the cluster is not balanced, and the balancer is not working on it");
    }

    private static boolean continues(DescribeBalance.Response plan) {
        return plan.state().equals("moving") || plan.state().equals("waiting");
    }

    private void print(DescribeBalance.Response plan, String text) {
        if (output.isJson()) {
            spec.commandLine().getOut().println(JsonText.of(plan));
            spec.commandLine().getOut().flush();
        } else {
            output.tell(text);
        }
    }

    private int fail(String message) {
        spec.commandLine().getErr().println(message);
        spec.commandLine().getErr().flush();
        return 1;
    }
}

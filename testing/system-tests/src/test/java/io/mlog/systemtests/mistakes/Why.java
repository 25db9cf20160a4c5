package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Examination;
import io.mlog.admin.Inspector;
import io.mlog.cli.Mlog;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The findings of {@code mlog why cluster}, and the commands that they print. */
record Why(String address) {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long POLL_MS = 250;

    /**
     * The findings at this moment, including notes. Throws if the command of one does not parse.
     */
    List<Finding> findings() {
        try (AdminClient admin = AdminClient.connect(address)) {
            Examination examination = new Inspector(admin).examine(_ -> true);
            examination.remedies().values().stream()
                    .flatMap(List::stream)
                    .forEach(remedy ->
                            Mlog.commandLine(remedy.arguments())
                                    .parseArgs(remedy.arguments().toArray(String[]::new)));
            List<Finding> all = new ArrayList<>(examination.survey().findings());
            all.addAll(new Inspector(admin).clusterNotes());
            return all;
        }
    }

    /** Waits for a finding with this cause. */
    Finding await(String cause) {
        return awaitPresence(cause, true).getFirst();
    }

    /** Waits until no finding has this cause. */
    void awaitNo(String cause) {
        awaitPresence(cause, false);
    }

    /**
     * Runs the command in the finding that begins with {@code start} in a shell. The command ends
     * before punctuation that is followed by a space.
     */
    Ran run(Finding finding, String start, String... moreArguments)
            throws IOException, InterruptedException {
        Matcher command =
                Pattern.compile(Pattern.quote(start) + ".*?(?=[.,;](\\s|$)|$)")
                        .matcher(finding.sentence());
        assertThat(command.find()).as("'%s' in: %s", start, finding.sentence()).isTrue();
        return shell(command.group() + " " + String.join(" ", moreArguments));
    }

    /** Runs a command line in which {@code mlog} connects to this address. */
    Ran shell(String line) throws IOException, InterruptedException {
        return Commands.run(
                LIMIT,
                Launch.of("sh", "-c", line)
                        .env("PATH", Checkout.root().resolve("bin") + ":" + System.getenv("PATH"))
                        .env("MLOG_ADDRS", address));
    }

    private List<Finding> awaitPresence(String cause, boolean present) {
        List<Finding> last = new ArrayList<>();
        try {
            Await.until(
                    LIMIT,
                    (present ? "the finding " : "the end of the finding ") + cause,
                    () -> {
                        // Each survey queries every broker, so it is not repeated in a tight loop.
                        TimeUnit.MILLISECONDS.sleep(POLL_MS);
                        last.clear();
                        last.addAll(findings());
                        return last.stream().anyMatch(each -> each.cause().equals(cause))
                                == present;
                    });
        } catch (AssertionError timeout) {
            throw new AssertionError(timeout.getMessage() + "; findings: " + last, timeout);
        }
        return last.stream().filter(each -> each.cause().equals(cause)).toList();
    }
}

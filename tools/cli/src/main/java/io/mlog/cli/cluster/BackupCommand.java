package io.mlog.cli.cluster;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.model.Elapsed;
import io.mlog.model.Plural;
import io.mlog.protocol.BackUpCluster;
import io.mlog.protocol.DescribeBackup;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Brings the backup in the remote store up to date. */
@Command(
        name = "backup",
        description = {
            "Bring the backup in the remote store up to date.",
            "The command returns when everything that was acknowledged before it can be restored."
                    + " It names the topics that have opted out or paused their uploads, and fails if"
                    + " the backup lacks any other topic."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog cluster backup", "  mlog cluster backup --timeout 60 --output json"})
final class BackupCommand extends AdminCommand {
    private static final long POLL_MS = 200;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeSpan.Seconds.class,
            defaultValue = "1h",
            description = "How long to wait for the uploads (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Option(
            names = "--all-topics",
            description =
                    "From now on, back up every topic that does not opt out. Only a cluster that used its store before metadata version 13 needs this.")
    private boolean allTopics;

    BackupCommand() {
        super(new BrokerOptions());
    }

    @Override
    protected int run() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        BackUpCluster.Response progress = admin().backUp(new BackUpCluster.Request(0, allTopics));
        tell(progress);
        while (!progress.done()) {
            if (System.nanoTime() - deadline > 0) {
                PrintWriter err = spec.commandLine().getErr();
                err.println(
                        "mlog: the backup is incomplete after "
                                + timeoutSeconds
                                + " s: run 'mlog why cluster', and check for open transactions");
                err.flush();
                return 1;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            BackUpCluster.Response next = admin().backUp(progress.run());
            if (!next.equals(progress)) {
                tell(next);
            }
            progress = next;
        }
        return 0;
    }

    /** The line of {@code mlog cluster} for a cluster that has a remote store. */
    static String ageLine(DescribeBackup.Response backup) {
        long ageMs = backup.ageMs().orElseThrow();
        return "backup age: "
                + (ageMs == 0 ? "no records are waiting" : Elapsed.of(ageMs))
                + (backup.unknown() == 0
                        ? ""
                        : "; unknown for " + Plural.of(backup.unknown(), "partition"))
                + "\n";
    }

    private void tell(BackUpCluster.Response now) {
        String count = now.completed() + " of " + Plural.of(now.partitions(), "partition");
        String text =
                now.waitingFor()
                        .map(what -> "uploaded " + count + "; waiting for " + what)
                        .orElse("backed up: " + count + " and the metadata");
        if (!now.notCovered().isEmpty()) {
            text +=
                    "\nnot covered, so a restore lacks their records (opted out, or uploads paused): "
                            + String.join(", ", now.notCovered());
        }
        output.tell(
                text,
                "done",
                now.done(),
                "partitions",
                now.partitions(),
                "completed",
                now.completed(),
                "waitingFor",
                now.waitingFor(),
                "notCovered",
                now.notCovered());
    }
}

package io.mlog.cli.remote;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Releases another cluster's claim on objects in the remote store. */
@Command(
        name = "release",
        description = {
            "Stop keeping objects in the remote store for another cluster.",
            "The objects that only that cluster needs are then permanently deleted."
                    + " 'mlog why cluster' lists the claims."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog remote release --cluster=q1Sh-9_ISia_zwGINzRvyQ --yes")
final class ReleaseCommand extends ConfirmedCommand {
    @Option(
            names = "--cluster",
            paramLabel = "ID",
            required = true,
            description =
                    "A restored cluster, or a cluster that this one has taken over. After a quorum recovery, this cluster's own ID releases the lost voters' uploads.")
    private String cluster = "";

    @Override
    protected int run() {
        spec.commandLine()
                .getErr()
                .println(
                        "mlog: after the release, cluster %s may lose records"
                                .formatted(Printable.of(cluster)));
        if (!confirm()) {
            return 1;
        }
        admin().releaseClaim(cluster);
        output.tell("released cluster " + cluster, "cluster", cluster);
        return 0;
    }
}

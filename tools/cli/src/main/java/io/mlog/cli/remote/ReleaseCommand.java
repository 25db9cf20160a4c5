package io.mlog.cli.remote;

import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.AdminClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
final class ReleaseCommand implements Callable<Integer> {
    @Mixin private BrokerOptions connect = new BrokerOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            required = true,
            description =
                    "A restored cluster, or a cluster that this one has taken over. After a quorum recovery, this cluster's own ID releases the lost voters' uploads.")
    private String cluster = "";

    @Mixin private Confirmation confirmation = new Confirmation();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        spec.commandLine()
                .getErr()
                .println(
                        "mlog: after the release, cluster %s may lose records"
                                .formatted(Printable.of(cluster)));
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (!confirmation.ask(connect, admin)) {
                return 1;
            }
            admin.releaseClaim(cluster);
        }
        output.tell("released cluster " + cluster, "cluster", cluster);
        return 0;
    }
}
